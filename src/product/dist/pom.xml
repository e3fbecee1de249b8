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

  <artifactId>synod-dist</artifactId>
  <packaging>pom</packaging>
  <name>Synod: distribution</name>
  <description>Collects the program and its libraries in the top-level target directory, and builds the package from them.</description>

  <properties>
    <dist.directory>${project.basedir}/../../../target</dist.directory>
    <!-- This module is never published. -->
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <!-- First on the class path: its classes are too old for Java's AOT cache, so each command looks for them there. -->
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>synod-teaching</artifactId>
    </dependency>
  </dependencies>

  <build>
    <!-- The scripts refer to the program without a version. -->
    <finalName>synod</finalName>
    <plugins>
      <!-- Libraries left by an earlier build would end up in the package. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>earlier-build</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${dist.directory}</directory>
                  <includes>
                    <include>synod.jar</include>
                    <include>lib/*</include>
                  </includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <configuration>
          <silent>true</silent>
        </configuration>
        <executions>
          <execution>
            <id>lib</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${dist.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- synod.jar is only a manifest, which names the main class and the jars in lib. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>program</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <attach>false</attach>
              <forceCreation>true</forceCreation>
              <outputDirectory>${dist.directory}</outputDirectory>
              <archive>
                <manifest>
                  <mainClass>synod.cli.Main</mainClass>
                  <addClasspath>true</addClasspath>
                  <classpathPrefix>lib/</classpathPrefix>
                </manifest>
                <manifestEntries combine.self="override">
                  <!-- RocksDB, JLine and the message to systemd use native code; newer JDKs require this declaration. -->
                  <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The scripts turn this off when they only need to run the program. -->
      <id>package</id>
      <activation>
        <property>
          <name>!assembly.skipAssembly</name>
        </property>
      </activation>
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
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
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
          <!-- The package has no sources, so a guide's link into the source tree becomes plain text. Maven's own filters have no patterns. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>${maven.antrun.plugin.version}</version>
            <executions>
              <execution>
                <id>guides</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <delete dir="${project.build.directory}/guides"/>
                    <copy todir="${project.build.directory}/guides">
                      <fileset dir="${project.basedir}/../../.." includes="docs/**/*.md,docs/**/*.gif,docs/**/*.png,docs/**/*.svg,docs/**/*.json,docs/**/*.yml,CHANGELOG.md,SECURITY.md"/>
                    </copy>
                    <replaceregexp flags="g" encoding="UTF-8" replace="\1"
                        match="\[([^\]\[]*)\]\((\.\./)*(src|examples|scripts|\.ci|\.github|pom\.xml|Dockerfile|compose\.yaml|CONTRIBUTING\.md|RELEASING\.md)([/#][^)]*)?\)">
                      <fileset dir="${project.build.directory}/guides" includes="**/*.md"/>
                    </replaceregexp>
                  </target>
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
                    <descriptor>${project.basedir}/main/package.xml</descriptor>
                  </descriptors>
                  <finalName>synod-${project.version}</finalName>
                  <outputDirectory>${dist.directory}</outputDirectory>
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
    </profile>
    <!-- Lists the libraries of the package in target/synod-VERSION.cdx.json, a software bill of materials in CycloneDX format. -->
    <profile>
      <id>sbom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>${cyclonedx.plugin.version}</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <projectType>application</projectType>
                  <includeProvidedScope>false</includeProvidedScope>
                  <outputFormat>json</outputFormat>
                  <outputName>synod-${project.version}.cdx</outputName>
                  <outputDirectory>${dist.directory}</outputDirectory>
                  <skipNotDeployed>false</skipNotDeployed>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
