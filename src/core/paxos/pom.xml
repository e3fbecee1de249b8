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

  <artifactId>synod-paxos</artifactId>
  <name>Synod: Paxos</name>
  <description>Multi-Paxos as deterministic state machines. It needs only the JDK, and works without the store.</description>

  <properties>
    <module.name>synod.paxos</module.name>
  </properties>

  <!-- Not even the tests depend on another module, so that "mvn test -pl :synod-paxos" works in a fresh clone. -->
</project>
