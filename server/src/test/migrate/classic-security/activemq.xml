<!-- JAAS logins and an authorization map -->
<beans xmlns="http://www.springframework.org/schema/beans" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
                           http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">
  <bean class="org.springframework.context.support.PropertySourcesPlaceholderConfigurer"/>
  <broker xmlns="http://activemq.apache.org/schema/core" useJmx="false">
    <destinations>
      <queue physicalName="orders"/>
      <queue physicalName="orders.eu"/>
      <queue physicalName="payroll"/>
      <queue physicalName="status"/>
      <topic physicalName="news.eu"/>
    </destinations>
    <plugins>
      <jaasAuthenticationPlugin configuration="activemq"/>
      <authorizationPlugin><map><authorizationMap>
        <authorizationEntries>
          <authorizationEntry queue=">" read="admin" write="admin" admin="admin"/>
          <authorizationEntry topic=">" read="admin" write="admin" admin="admin"/>
          <authorizationEntry queue="orders.>" read="finance" write="apps" admin="apps"/>
          <authorizationEntry queue="payroll,invoices" read="finance" write="finance"/>
          <authorizationEntry queue="status" read="*"/>
          <authorizationEntry topic="news.*" read="apps, finance"/>
          <authorizationEntry topic="ActiveMQ.Advisory.>" read="*" write="*" admin="*"/>
        </authorizationEntries>
        <tempDestinationAuthorizationEntry>
          <tempDestinationAuthorizationEntry read="apps" write="apps,finance" admin="apps"/>
        </tempDestinationAuthorizationEntry>
      </authorizationMap></map></authorizationPlugin>
    </plugins>
    <transportConnectors>
      <transportConnector name="main" uri="tcp://127.0.0.1:${broker.port:61616}"/>
    </transportConnectors>
  </broker>
</beans>
