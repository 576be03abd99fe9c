<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="io.rollcall.server.base.logging.LogLayout">
        <!-- %replace keeps each message on one line. -->
        <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %replace(%msg){'[\r\n]+', ' | '}%n%ex</pattern>
      </layout>
    </encoder>
  </appender>
  <logger name="io.rollcall" level="INFO"/>
  <!-- These classes log a warning for each malformed Host header, so any client could flood the log. -->
  <logger name="org.eclipse.jetty.util.HostPort" level="ERROR"/>
  <logger name="org.eclipse.jetty.http.HttpParser" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
