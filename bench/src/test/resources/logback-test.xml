<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20}: %msg%n</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
  <!-- Nodes complain of others that are not there yet, and of those that were closed before them. -->
  <logger name="io.balsa.raft.internal.network.peer.NettyGroupTransports" level="ERROR"/>
  <logger name="org.jgroups" level="ERROR"/>
  <logger name="io.microraft" level="ERROR"/>
  <logger name="com.alipay" level="OFF"/>
  <logger name="org.apache.ratis" level="OFF"/>
  <logger name="org.apache.zookeeper" level="OFF"/>
</configuration>
