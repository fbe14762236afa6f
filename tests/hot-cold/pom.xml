<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.primacy</groupId>
    <artifactId>primacy</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>primacy-hot-cold-tests</artifactId>
  <name>Primacy hot/cold tests</name>
  <description>Runs the commands in the README of examples/hot-cold on each of its backends</description>

  <properties>
    <not.published>true</not.published>
    <maven.install.skip>true</maven.install.skip>
    <!-- The rules for Primacy's own modules do not apply to an application. -->
    <enforcer.skip>true</enforcer.skip>
  </properties>

  <dependencies>
    <!-- Makes Maven build the example first, with its own POM. -->
    <dependency>
      <groupId>com.example</groupId>
      <artifactId>hot-cold</artifactId>
      <version>1.0-SNAPSHOT</version>
      <type>pom</type>
    </dependency>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-tck</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <!-- The example has no parent POM, so Error Prone sees its sources here. -->
    <sourceDirectory>../../examples/hot-cold/src/main/java</sourceDirectory>
  </build>
</project>
