<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <!-- BundleFrameworkTest provokes its errors. -->
  <logger name="org.ops4j" level="OFF"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
