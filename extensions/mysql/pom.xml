<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.primacy</groupId>
    <artifactId>primacy</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>primacy-election-mysql</artifactId>
  <name>Primacy on MySQL and MariaDB</name>
  <description>Election records kept in a table of MySQL or MariaDB</description>

  <properties>
    <tests.processes>2</tests.processes>
    <automatic.module.name>io.primacy.election.mysql</automatic.module.name>
    <allowed.modules>io.primacy:primacy-election-jdbc</allowed.modules>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-election-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-election-jdbc</artifactId>
    </dependency>
    <!-- Applications bring either of the two drivers. Standalone nodes use this one. -->
    <dependency>
      <groupId>org.mariadb.jdbc</groupId>
      <artifactId>mariadb-java-client</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>

    <dependency>
      <groupId>com.mysql</groupId>
      <artifactId>mysql-connector-j</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.zaxxer</groupId>
      <artifactId>HikariCP</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
