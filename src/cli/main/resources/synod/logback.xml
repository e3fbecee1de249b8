<?xml version="1.0" encoding="UTF-8"?>
<!--
  One line per event: time, level, node, logger, message. System properties:
    synod.log.level   level of everything that is not Akka's (INFO)
    synod.log.akka    level of Akka's own chatter (WARN)
    synod.log.target  System.out or System.err (System.out; short commands keep it free for their answer)
    synod.node        the node's name; read for each line, since the log may begin before it is known
-->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>

  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>${synod.log.target:-System.out}</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %replace(%property{synod.node}){'null','-'} %logger{0} - %msg%n%ex</pattern>
    </encoder>
  </appender>

  <!-- Of Akka only what concerns a reader of the log: membership changes, and what goes wrong. -->
  <logger name="akka" level="${synod.log.akka:-WARN}"/>
  <!-- A node that is down can't be connected to: membership tells it once, this one every second. -->
  <logger name="akka.stream.Materializer" level="ERROR"/>
  <!-- It would have a name of the network card for each connection, and does without where there is none. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <logger name="io.netty.synod.util.internal.MacAddressUtil" level="ERROR"/>
  <!-- Tells of garbage in place of HTTP/2's first frame, which anybody can send. -->
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF"/>
  <!-- Any stranger can cause its stack traces with a flood of HTTP/2 frames. -->
  <logger name="io.netty.handler.codec.http2" level="WARN"/>
  <logger name="akka.cluster.Cluster" level="${synod.log.level:-INFO}"/>

  <root level="${synod.log.level:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
