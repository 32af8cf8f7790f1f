<?xml version="1.0" encoding="UTF-8"?>
<!-- Redelivery, expiry, limits and special queues -->
<configuration xmlns="urn:activemq">
  <core xmlns="urn:activemq:core">
    <acceptors>
      <acceptor name="main">tcp://127.0.0.1:${broker.port:61616}?protocols=CORE</acceptor>
    </acceptors>
    <security-enabled>false</security-enabled>
    <address-settings>
      <address-setting match="#">
        <dead-letter-address>failed</dead-letter-address>
        <expiry-address>expired</expiry-address>
        <expiry-delay>86400000</expiry-delay>
        <redelivery-delay>500</redelivery-delay>
        <max-size-bytes>10Mb</max-size-bytes>
      </address-setting>
      <address-setting match="orders.#">
        <redelivery-delay-multiplier>3.0</redelivery-delay-multiplier>
        <max-delivery-attempts>6</max-delivery-attempts>
        <address-full-policy>FAIL</address-full-policy>
      </address-setting>
      <address-setting match="*.urgent"><max-delivery-attempts>2</max-delivery-attempts></address-setting>
      <address-setting match="replies.#">
        <auto-delete-queues>true</auto-delete-queues>
        <auto-delete-queues-delay>600000</auto-delete-queues-delay>
      </address-setting>
    </address-settings>
    <addresses>
      <address name="replies.fixed"><anycast><queue name="replies.fixed"/></anycast></address>
      <address name="it's $(a) `b` &quot;c&quot;: \d"><anycast><queue name="it's $(a) `b` &quot;c&quot;: \d"/></anycast></address>
      <address name="ledger"><anycast><queue name="ledger" exclusive="true"/></anycast></address>
      <address name="quotes"><anycast><queue name="quotes" last-value-key="isin"/></anycast></address>
      <address name="prices">
        <multicast>
          <queue name="audit"/>
          <queue name="zürich"><filter string="market = 'SIX'"/></queue>
        </multicast>
      </address>
    </addresses>
  </core>
</configuration>
