<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>synod</groupId>
    <artifactId>synod</artifactId>
    <version>3.2.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>synod-store</artifactId>
  <name>Synod: state machine</name>
  <description>The replicated state machine, and the core of the gateway. They use no thread, clock, disk or socket.</description>

  <properties>
    <module.name>synod.store</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>synod-paxos</artifactId>
    </dependency>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>synod-model</artifactId>
    </dependency>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>synod-test-seeds</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
