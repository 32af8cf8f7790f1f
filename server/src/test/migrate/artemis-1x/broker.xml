<?xml version="1.0" encoding="UTF-8"?>
<!-- The schema of Artemis 1 -->
<configuration xmlns="urn:activemq">
  <jms xmlns="urn:activemq:jms">
    <queue name="orders"/>
    <queue name="invoices"/>
    <topic name="news"/>
  </jms>
  <core xmlns="urn:activemq:core">
    <acceptors>
      <acceptor name="main">tcp://127.0.0.1:${broker.port:61616}?protocols=CORE</acceptor>
    </acceptors>
    <security-settings>
      <security-setting match="jms.queue.#">
        <permission type="send" roles="apps"/>
        <permission type="consume" roles="apps"/>
      </security-setting>
      <security-setting match="jms.queue.invoices">
        <permission type="send" roles="apps"/>
      </security-setting>
      <security-setting match="jms.topic.#">
        <permission type="send" roles="apps"/>
        <permission type="createTempQueue" roles="apps"/>
      </security-setting>
    </security-settings>
    <address-settings>
      <address-setting match="jms.queue.orders">
        <dead-letter-address>jms.queue.failed</dead-letter-address>
        <last-value-queue>true</last-value-queue>
      </address-setting>
    </address-settings>
    <resource-limit-settings>
      <resource-limit-setting match="shop"><max-connections>5</max-connections></resource-limit-setting>
    </resource-limit-settings>
  </core>
</configuration>
