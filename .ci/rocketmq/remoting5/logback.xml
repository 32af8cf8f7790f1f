<!-- Without this, the remoting clients spend much of their CPU time on logging stack traces. -->
<configuration>
  <appender name="file" class="org.apache.rocketmq.logging.ch.qos.logback.core.FileAppender">
    <file>clients.log</file>
    <encoder><pattern>%date %level %.-300message %exception{0}%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="file"/></root>
</configuration>
