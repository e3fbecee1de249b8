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

  <!-- From Akka, log only membership changes and problems. -->
  <logger name="akka" level="${synod.log.akka:-WARN}"/>
  <!-- This logger would report a down node every second; the membership log reports it once. -->
  <logger name="akka.stream.Materializer" level="ERROR"/>
  <!-- Warns if it finds no network card to derive connection ids from, which is harmless. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <logger name="io.netty.synod.util.internal.MacAddressUtil" level="ERROR"/>
  <!-- Logs every malformed first HTTP/2 frame, which any client can send. -->
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF"/>
  <!-- Any client can make it log stack traces by flooding it with HTTP/2 frames. -->
  <logger name="io.netty.handler.codec.http2" level="WARN"/>
  <logger name="akka.cluster.Cluster" level="${synod.log.level:-INFO}"/>

  <root level="${synod.log.level:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
