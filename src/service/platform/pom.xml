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

  <artifactId>synod-platform</artifactId>
  <name>Synod: platform</name>
  <description>Helpers for sockets, files, threads and typed text, which the node and the client share.</description>

  <properties>
    <module.name>synod.platform</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>synod-model</artifactId>
    </dependency>
  </dependencies>
</project>
