<?xml version="1.0" encoding="UTF-8"?>
<!-- Roles, a narrowing rule, a rule for one queue and a role mapping -->
<configuration xmlns="urn:activemq">
  <core xmlns="urn:activemq:core">
    <acceptors>
      <acceptor name="main">tcp://127.0.0.1:${broker.port:61616}?protocols=CORE</acceptor>
    </acceptors>
    <security-settings>
      <security-setting match="#">
        <permission type="send" roles="admin,apps"/>
        <permission type="consume" roles="admin, apps"/>
        <permission type="browse" roles="admin"/>
        <permission type="createAddress" roles="admin"/>
        <permission type="deleteAddress" roles="admin"/>
        <permission type="createDurableQueue" roles="admin"/>
        <permission type="deleteDurableQueue" roles="admin"/>
        <permission type="createNonDurableQueue" roles="admin"/>
        <permission type="deleteNonDurableQueue" roles="admin"/>
        <permission type="manage" roles="admin"/>
      </security-setting>
      <security-setting match="payroll.#">
        <permission type="send" roles="admin,accounting"/>
        <permission type="consume" roles="accounting"/>
        <permission type="browse" roles="accounting"/>
        <permission type="createAddress" roles="admin"/>
        <permission type="createDurableQueue" roles="admin"/>
      </security-setting>
      <security-setting match="payroll.*.public">
        <permission type="send" roles="admin"/>
        <permission type="consume" roles="apps,accounting"/>
        <permission type="createAddress" roles="admin"/>
        <permission type="createDurableQueue" roles="admin"/>
      </security-setting>
      <security-setting match="audit::audit">
        <permission type="consume" roles="accounting"/>
      </security-setting>
      <security-setting match="news.#">
        <permission type="send" roles="admin"/>
        <permission type="consume" roles="apps,accounting"/>
        <permission type="createNonDurableQueue" roles="apps,accounting"/>
        <permission type="deleteNonDurableQueue" roles="apps,accounting"/>
        <permission type="createDurableQueue" roles="apps"/>
        <permission type="deleteDurableQueue" roles="apps"/>
      </security-setting>
      <role-mapping from="finance" to="accounting"/>
    </security-settings>
    <addresses>
      <address name="orders"><anycast><queue name="orders"/></anycast></address>
      <address name="audit"><anycast><queue name="audit"/></anycast></address>
      <address name="payroll"><anycast><queue name="payroll"/></anycast></address>
      <address name="payroll.eu"><anycast><queue name="payroll.eu"/></anycast></address>
      <address name="payroll.eu.public"><anycast><queue name="payroll.eu.public"/></anycast></address>
      <address name="news.eu"><multicast/></address>
    </addresses>
  </core>
</configuration>
