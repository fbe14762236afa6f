<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.primacy</groupId>
    <artifactId>primacy</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>primacy-sql-recovery-tests</artifactId>
  <name>Primacy SQL recovery tests</name>
  <description>The same failovers and restores on real servers of PostgreSQL, MariaDB and MySQL</description>

  <properties>
    <not.published>true</not.published>
    <!-- It has only tests, so there is no jar to install. -->
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-election-postgres</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-election-mysql</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-election-service</artifactId>
      <scope>test</scope>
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
    <dependency>
      <groupId>org.mariadb.jdbc</groupId>
      <artifactId>mariadb-java-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.mysql</groupId>
      <artifactId>mysql-connector-j</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
