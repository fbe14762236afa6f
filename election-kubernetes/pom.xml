<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.primacy</groupId>
    <artifactId>primacy</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>primacy-election-kubernetes</artifactId>
  <name>Primacy on Kubernetes</name>
  <description>Election records kept in Lease objects of Kubernetes</description>

  <properties>
    <automatic.module.name>io.primacy.election.kubernetes</automatic.module.name>
    <tests.processes>2</tests.processes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-election-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- The actuator of Spring Boot 4 requires it as soon as it finds jackson-databind. -->
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jsr310</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- For the kubeconfig of an administrator. -->
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
    </dependency>
    <!-- Jackson alone does not resolve YAML anchors in a kubeconfig. -->
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>

    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
