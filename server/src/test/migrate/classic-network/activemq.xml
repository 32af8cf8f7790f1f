<!-- A network of brokers on a database, with permissions in LDAP -->
<beans xmlns="http://www.springframework.org/schema/beans" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
                           http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">
  <bean id="database" class="org.postgresql.ds.PGSimpleDataSource"><property name="password" value="secret-db"/></bean>
  <broker xmlns="http://activemq.apache.org/schema/core" brokerName="east">
    <networkConnectors>
      <networkConnector uri="static:(tcp://west.example.com:61616)" userName="link" password="secret-link"/>
    </networkConnectors>
    <persistenceAdapter><jdbcPersistenceAdapter dataSource="#database"/></persistenceAdapter>
    <plugins>
      <simpleAuthenticationPlugin anonymousAccessAllowed="true"/>
      <authorizationPlugin><map><cachedLDAPAuthorizationMap connectionPassword="secret-ldap"/></map></authorizationPlugin>
    </plugins>
    <transportConnectors>
      <transportConnector uri="nio://0.0.0.0:61616?maximumConnections=500&amp;wireFormat.maxFrameSize=52428800"/>
      <transportConnector uri="amqp://0.0.0.0:5672?maximumConnections=200&amp;wireFormat.maxFrameSize=1048576"/>
      <transportConnector uri="mqtt://0.0.0.0:1883?maximumConnections=100&amp;wireFormat.maxFrameSize=1048576"/>
    </transportConnectors>
  </broker>
</beans>
