<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter"><level>ERROR</level></filter>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %thread %logger{0} %msg%n</pattern></encoder>
  </appender>
  <!-- warnings are made and not shown, because making one can fail -->
  <root level="WARN"><appender-ref ref="CONSOLE"/></root>
</configuration>
