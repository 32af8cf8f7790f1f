<?xml version="1.0" encoding="UTF-8"?>
<!-- Queues that are named differently from their address: dead-letter queues and subscriptions -->
<configuration xmlns="urn:activemq">
  <core xmlns="urn:activemq:core">
    <acceptors>
      <acceptor name="main">tcp://127.0.0.1:${broker.port:61616}?protocols=CORE</acceptor>
    </acceptors>
    <security-settings>
      <security-setting match="#">
        <permission type="send" roles="admin"/>
        <permission type="consume" roles="admin"/>
        <permission type="browse" roles="admin"/>
        <permission type="createAddress" roles="admin"/>
        <permission type="createDurableQueue" roles="admin"/>
        <permission type="deleteDurableQueue" roles="admin"/>
        <permission type="createNonDurableQueue" roles="admin"/>
      </security-setting>
      <security-setting match="orders.#">
        <permission type="send" roles="admin,apps"/>
        <permission type="consume" roles="admin,apps"/>
        <permission type="browse" roles="admin"/>
        <permission type="createAddress" roles="admin"/>
        <permission type="createDurableQueue" roles="admin"/>
        <permission type="deleteDurableQueue" roles="admin"/>
        <permission type="createNonDurableQueue" roles="admin"/>
      </security-setting>
    </security-settings>
    <address-settings>
      <address-setting match="#">
        <dead-letter-address>failures</dead-letter-address>
        <max-delivery-attempts>2</max-delivery-attempts>
      </address-setting>
      <address-setting match="orders.#">
        <dead-letter-address>DLA</dead-letter-address>
        <auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>
        <dead-letter-queue-prefix/>
        <dead-letter-queue-suffix>.DLQ</dead-letter-queue-suffix>
      </address-setting>
    </address-settings>
    <addresses>
      <address name="failures"><anycast><queue name="failed"/></anycast></address>
      <address name="orders.eu"><anycast><queue name="orders.eu"/></anycast></address>
      <address name="orders."><anycast><queue name="orders."/></anycast></address>
      <address name="news.eu"><multicast><queue name="app\.1.inbox"/></multicast></address>
      <address name="news.#"><multicast><queue name="all"/></multicast></address>
    </addresses>
  </core>
</configuration>
