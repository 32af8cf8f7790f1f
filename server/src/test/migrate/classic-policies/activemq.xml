<!-- Policy entries, dead-letter strategies and broker-side redelivery -->
<beans xmlns="http://www.springframework.org/schema/beans" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
                           http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">
  <broker xmlns="http://activemq.apache.org/schema/core" schedulerSupport="true" schedulePeriodForDestinationPurge="10000">
    <destinationPolicy><policyMap><policyEntries>
      <policyEntry queue=">" gcInactiveDestinations="true" inactiveTimoutBeforeGC="300000" memoryLimit="5 mb"/>
      <policyEntry queue="ledger.>" allConsumersExclusiveByDefault="true">
        <deadLetterStrategy>
          <sharedDeadLetterStrategy processExpired="false">
            <deadLetterQueue><queue physicalName="failed.ledger"/></deadLetterQueue>
          </sharedDeadLetterStrategy>
        </deadLetterStrategy>
      </policyEntry>
      <policyEntry queue="orders.*" queuePrefetch="1">
        <deadLetterStrategy><individualDeadLetterStrategy queuePrefix="DLQ." useQueueForQueueMessages="true"/></deadLetterStrategy>
      </policyEntry>
    </policyEntries></policyMap></destinationPolicy>
    <destinations><queue physicalName="orders.eu"/></destinations>
    <plugins>
      <redeliveryPlugin fallbackToDeadLetter="true"><redeliveryPolicyMap><redeliveryPolicyMap>
        <redeliveryPolicyEntries>
          <redeliveryPolicy queue="orders.>" maximumRedeliveries="8" useExponentialBackOff="true" maximumRedeliveryDelay="60000"/>
        </redeliveryPolicyEntries>
        <defaultEntry><redeliveryPolicy maximumRedeliveries="3" initialRedeliveryDelay="2000" redeliveryDelay="20000"/></defaultEntry>
      </redeliveryPolicyMap></redeliveryPolicyMap></redeliveryPlugin>
    </plugins>
    <transportConnectors>
      <transportConnector name="main" uri="tcp://127.0.0.1:${broker.port:61616}"/>
    </transportConnectors>
  </broker>
</beans>
