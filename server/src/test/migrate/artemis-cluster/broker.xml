<?xml version="1.0" encoding="UTF-8"?>
<!-- A replicated cluster member with a divert and an included file -->
<configuration xmlns="urn:activemq" xmlns:xi="http://www.w3.org/2001/XInclude">
  <core xmlns="urn:activemq:core">
    <name>${HOSTNAME}</name>
    <journal-directory>${data.dir}/journal</journal-directory>
    <security-enabled>${secured:false}</security-enabled>
    <cluster-password>secret-cluster</cluster-password>
    <connectors><connector name="self">tcp://a.example.com:61616</connector></connectors>
    <acceptors>
      <acceptor name="main">tcp://0.0.0.0:61617?protocols=CORE,AMQP,STOMP;useEpoll=true</acceptor>
      <acceptor name="tls">tcp://0.0.0.0:61618?sslEnabled=true;keyStorePath=absent.p12;keyStorePassword=secret;secret</acceptor>
    </acceptors>
    <ha-policy><replication><master/></replication></ha-policy>
    <cluster-connections>
      <cluster-connection name="all"><connector-ref>self</connector-ref></cluster-connection>
    </cluster-connections>
    <diverts>
      <divert name="copy"><address>orders</address><forwarding-address>archive</forwarding-address></divert>
    </diverts>
    <xi:include href="${artemis.instance.etc}/addresses.xml"/>
  </core>
</configuration>
