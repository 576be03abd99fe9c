<configuration>
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss} %-5level %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <!-- Outages of the gateway are worth seeing. The frameworks' warnings about each killed member are not. -->
  <logger name="io.rollcall" level="WARN"/>
  <!-- JGroups reports broken connections as errors, and then connects again. The demo kills members on purpose. -->
  <logger name="org.jgroups.protocols.TCP" level="OFF"/>
  <root level="ERROR"><appender-ref ref="err"/></root>
</configuration>
