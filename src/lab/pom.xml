<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>synod</groupId>
    <artifactId>synod</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>synod-lab</artifactId>
  <name>Synod: laboratory</name>
  <description>What proves and measures: checker, simulators, explorer, demo, torture.</description>

  <properties>
    <module.name>synod.lab</module.name>
    <!-- No other project depends on this module. -->
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>synod-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <!-- The gRPC interface of etcd, for scripts/bench and scripts/torture: not in the package. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-grpc</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-actor-testkit-typed_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- RocksDB's jar has its library for 14 systems. The package is for two: Linux with glibc on x86-64 and arm64. -->
          <execution>
            <id>rocksdb-for-linux</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <silent>true</silent>
              <artifactItems>
                <artifactItem>
                  <groupId>org.rocksdb</groupId>
                  <artifactId>rocksdbjni</artifactId>
                  <version>${rocksdb.version}</version>
                  <includes>org/**,librocksdbjni-linux64.so,librocksdbjni-linux-aarch64.so</includes>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/rocksdb</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Long tests that measure nothing are also tagged "parallel", and run two at a time. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- EmbeddingTest starts Maven, which is not on the PATH if the wrapper downloaded it. -->
            <maven.command>${maven.home}/bin/mvn</maven.command>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>long-tests</id>
            <configuration>
              <groups>(${test.long.groups}) &amp; !parallel</groups>
            </configuration>
          </execution>
          <execution>
            <id>parallel-long-tests</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <skipTests>${test.long.skipped}</skipTests>
              <groups>(${test.long.groups}) &amp; parallel</groups>
              <excludedGroups combine.self="override"/>
              <reportNameSuffix>parallel</reportNameSuffix>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Beside the program's libraries, where scripts/synod finds it. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <finalName>synod-lab</finalName>
              <outputDirectory>${project.basedir}/../../target/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>rocksdb-for-linux</id>
            <phase>package</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classesDirectory>${project.build.directory}/rocksdb</classesDirectory>
              <classifier>rocksdb</classifier>
              <archive>
                <manifestEntries>
                  <Automatic-Module-Name>rocksdbjni</Automatic-Module-Name>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The package for machines that don't build: target/synod-VERSION.tar.gz. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>${maven.assembly.plugin.version}</version>
        <executions>
          <execution>
            <id>package</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>${project.basedir}/main/dist/package.xml</descriptor>
              </descriptors>
              <finalName>synod-${project.version}</finalName>
              <outputDirectory>${project.basedir}/../../target</outputDirectory>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
              <!-- Fixed ownership keeps the archive reproducible. -->
              <overrideUid>0</overrideUid>
              <overrideUserName>root</overrideUserName>
              <overrideGid>0</overrideGid>
              <overrideGroupName>root</overrideGroupName>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Fakes of other modules' tests; -Dmaven.test.skip=true makes none of them. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>synod-testkit</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>synod-paxos</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>synod-store</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>synod-node</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>synod-client</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>synod-server</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>synod-cli</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
