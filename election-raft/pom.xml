<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.primacy</groupId>
    <artifactId>primacy</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>primacy-election-raft</artifactId>
  <name>Primacy on JGroups-raft</name>
  <description>Election records kept by the nodes themselves, with JGroups-raft</description>

  <properties>
    <automatic.module.name>io.primacy.election.raft</automatic.module.name>
    <tests.processes>2</tests.processes>
    <tests.logging>${project.basedir}/src/test/logging.properties</tests.logging>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-election-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jgroups</groupId>
      <artifactId>jgroups-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jgroups</groupId>
      <artifactId>jgroups</artifactId>
    </dependency>

    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-test-voters</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
