<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>synod</groupId>
    <artifactId>synod</artifactId>
    <version>3.1.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>synod-net</artifactId>
  <name>Synod: client connections</name>
  <description>Connections, TLS and HTTP for all APIs of a node.</description>

  <properties>
    <module.name>synod.net</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>synod-access</artifactId>
    </dependency>
    <!-- This scope hides the node from the APIs. -->
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>synod-node</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http2</artifactId>
    </dependency>
  </dependencies>
</project>
