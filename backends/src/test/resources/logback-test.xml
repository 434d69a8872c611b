<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20}: %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Servers that are stopped on purpose complain at length, and so do their clients. -->
  <logger name="org.apache.zookeeper" level="OFF"/>
  <logger name="org.apache.curator" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
