<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>synod</groupId>
    <artifactId>synod</artifactId>
    <version>1.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>synod-store</artifactId>
  <name>Synod: state machine</name>
  <description>The replicated key-value state machine and the gateway. They use no thread, clock, disk or socket.</description>

  <properties>
    <module.name>synod.store</module.name>
    <!-- What scripts/dev/mutation changes and runs. These are properties so that the command line can override them. -->
    <targetClasses>synod.*</targetClasses>
    <targetTests>synod.*</targetTests>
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

  <build>
    <plugins>
      <!-- scripts/dev/mutation: one run covers paxos, model and store, because the store's tests exercise most of the model. -->
      <plugin>
        <groupId>org.pitest</groupId>
        <artifactId>pitest-maven</artifactId>
        <configuration>
          <skip>false</skip>
          <crossModule>true</crossModule>
          <additionalClasspathElements>
            <element>${project.basedir}/../model/target/test-classes</element>
            <element>${project.basedir}/../paxos/target/test-classes</element>
          </additionalClasspathElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
