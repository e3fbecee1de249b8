<?xml version="1.0" encoding="UTF-8"?>
<!-- Tests are quiet by default; -Dsynod.log.level=DEBUG shows the log of the code under test. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>

  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{HH:mm:ss.SSS} %-5level %X{synod.node:--} %logger{0} - %msg%n%ex</pattern>
    </encoder>
  </appender>

  <root level="${synod.log.level:-WARN}">
    <appender-ref ref="console"/>
  </root>
</configuration>
