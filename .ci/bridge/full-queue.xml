<!-- ActiveMQ Classic with a queue that refuses sends once it holds a few messages. -->
<beans xmlns="http://www.springframework.org/schema/beans" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
                           http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">
  <bean class="org.springframework.context.support.PropertySourcesPlaceholderConfigurer"/>
  <broker xmlns="http://activemq.apache.org/schema/core" dataDirectory="${activemq.data}" useJmx="false">
    <destinationPolicy>
      <policyMap>
        <policyEntries>
          <policyEntry queue="rejected" memoryLimit="4kb">
            <pendingQueuePolicy><vmQueueCursor/></pendingQueuePolicy>
          </policyEntry>
        </policyEntries>
      </policyMap>
    </destinationPolicy>
    <systemUsage><systemUsage sendFailIfNoSpace="true"/></systemUsage>
    <transportConnectors>
      <transportConnector name="all" uri="auto://127.0.0.1:${broker.port}"/>
    </transportConnectors>
  </broker>
</beans>
