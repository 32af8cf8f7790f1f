<!-- Virtual destinations, and users with passwords from a placeholder file -->
<beans xmlns="http://www.springframework.org/schema/beans" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
                           http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">
  <bean class="org.springframework.context.support.PropertySourcesPlaceholderConfigurer">
    <property name="location" value="file:${activemq.conf}/credentials.properties"/>
  </bean>
  <broker xmlns="http://activemq.apache.org/schema/core" useJmx="false">
    <destinationInterceptors><virtualDestinationInterceptor><virtualDestinations>
      <virtualTopic name="VirtualTopic.>" prefix="Consumer.*." selectorAware="false"/>
      <virtualTopic name="events.>" prefix="Reader.*."/>
      <compositeQueue name="incoming"><forwardTo><queue physicalName="archive"/></forwardTo></compositeQueue>
    </virtualDestinations></virtualDestinationInterceptor></destinationInterceptors>
    <destinations>
      <queue physicalName="Consumer.billing.VirtualTopic.orders"/>
      <topic physicalName="news"/>
    </destinations>
    <plugins>
      <simpleAuthenticationPlugin anonymousAccessAllowed="true">
        <users>
          <authenticationUser username="shop" password="${shop.password}" groups="apps"/>
          <authenticationUser username="ledger" password="${secret-unset}" groups="billing"/>
        </users>
      </simpleAuthenticationPlugin>
      <authorizationPlugin><map><authorizationMap><authorizationEntries>
        <authorizationEntry topic=">" read="anonymous" write="apps"/>
        <authorizationEntry queue="Consumer.billing.>" read="billing"/>
      </authorizationEntries></authorizationMap></map></authorizationPlugin>
    </plugins>
    <transportConnectors>
      <transportConnector name="main" uri="tcp://127.0.0.1:${broker.port:61616}"/>
    </transportConnectors>
  </broker>
</beans>
