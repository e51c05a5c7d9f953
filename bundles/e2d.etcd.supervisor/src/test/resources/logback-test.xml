<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <!-- What an etcd says that a test ends or damages on purpose is in its own file. -->
  <logger name="etcd" level="OFF"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
