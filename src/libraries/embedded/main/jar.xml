<?xml version="1.0" encoding="UTF-8"?>
<!-- The jar of synod-embedded: its classes, and the node with its libraries as nested jars. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>nested</id>
  <formats>
    <format>jar</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.build.outputDirectory}</directory>
      <outputDirectory/>
    </fileSet>
    <fileSet>
      <directory>${nested.directory}</directory>
      <outputDirectory>META-INF/synod</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/../../product/dist/main/licences</directory>
      <outputDirectory>META-INF/synod/licences</outputDirectory>
    </fileSet>
  </fileSets>
</assembly>
