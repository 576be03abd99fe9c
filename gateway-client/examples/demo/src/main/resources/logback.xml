<configuration>
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss} %-5level %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <!-- Outages of the gateway are worth seeing. The frameworks' warnings about each killed member are not. -->
  <logger name="io.rollcall" level="WARN"/>
  <root level="ERROR"><appender-ref ref="err"/></root>
</configuration>
