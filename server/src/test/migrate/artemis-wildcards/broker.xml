<?xml version="1.0" encoding="UTF-8"?>
<!-- MQTT-style wildcards and a guest login -->
<configuration xmlns="urn:activemq">
  <core xmlns="urn:activemq:core">
    <acceptors>
      <acceptor name="main">tcp://127.0.0.1:${broker.port:61616}?protocols=CORE</acceptor>
    </acceptors>
    <wildcard-addresses>
      <delimiter>/</delimiter>
      <any-words>#</any-words>
      <single-word>+</single-word>
    </wildcard-addresses>
    <security-settings>
      <security-setting match="#">
        <permission type="send" roles="apps"/>
        <permission type="consume" roles="apps"/>
      </security-setting>
      <security-setting match="plant/+/control">
        <permission type="send" roles="control"/>
        <permission type="consume" roles="control"/>
      </security-setting>
      <security-setting match="public/#">
        <permission type="send" roles="apps"/>
        <permission type="browse" roles="visitors,apps,control"/>
        <permission type="consume" roles="visitors,apps"/>
      </security-setting>
    </security-settings>
    <address-settings>
      <address-setting match="plant/#"><max-delivery-attempts>2</max-delivery-attempts></address-setting>
    </address-settings>
    <addresses>
      <address name="plant/1/control"><anycast><queue name="plant/1/control"/></anycast></address>
      <address name="plant/1/readings"><anycast><queue name="plant/1/readings"/></anycast></address>
      <address name="public/status"><anycast><queue name="public/status"/></anycast></address>
    </addresses>
  </core>
</configuration>
