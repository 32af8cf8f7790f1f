<!-- Queue policies that reach the consumer queues of a virtual topic -->
<beans xmlns="http://www.springframework.org/schema/beans" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
                           http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">
  <bean class="org.springframework.context.support.PropertySourcesPlaceholderConfigurer"/>
  <broker xmlns="http://activemq.apache.org/schema/core" useJmx="false" schedulerSupport="true">
    <destinationPolicy><policyMap><policyEntries>
      <policyEntry queue=">">
        <deadLetterStrategy>
          <sharedDeadLetterStrategy><deadLetterQueue><queue physicalName="failed"/></deadLetterQueue></sharedDeadLetterStrategy>
        </deadLetterStrategy>
      </policyEntry>
    </policyEntries></policyMap></destinationPolicy>
    <destinations>
      <queue physicalName="Consumer.billing.VirtualTopic.orders"/>
      <queue physicalName="Consumer.audit.VirtualTopic.*"/>
    </destinations>
    <plugins>
      <redeliveryPlugin><redeliveryPolicyMap><redeliveryPolicyMap><redeliveryPolicyEntries>
        <redeliveryPolicy queue="Consumer.*.VirtualTopic.orders" maximumRedeliveries="8"/>
      </redeliveryPolicyEntries></redeliveryPolicyMap></redeliveryPolicyMap></redeliveryPlugin>
    </plugins>
    <transportConnectors>
      <transportConnector name="main" uri="tcp://127.0.0.1:${broker.port:61616}"/>
    </transportConnectors>
  </broker>
</beans>
