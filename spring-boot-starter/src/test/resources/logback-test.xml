<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %thread %logger{0} %msg%n</pattern></encoder>
  </appender>
  <logger name="org.larchmq.jms.extension.HalfMessage" level="WARN"/>
  <logger name="org.larchmq.jms.internal.message.MessageProperties" level="WARN"/>
  <logger name="org.larchmq.spring.EmbeddedBroker" level="INFO"/>
  <logger name="org.larchmq.spring.InboxListener" level="WARN"/>
  <logger name="org.larchmq.spring.LarchTemplate" level="WARN"/>
  <logger name="org.larchmq.spring.ListenerFailureRecorder" level="WARN"/>
  <logger name="org.larchmq.spring.ListenerRegistry" level="WARN"/>
  <logger name="org.larchmq.spring.TopicSubscriptions" level="WARN"/>
  <root level="ERROR"><appender-ref ref="CONSOLE"/></root>
</configuration>
