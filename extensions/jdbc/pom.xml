<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.primacy</groupId>
    <artifactId>primacy</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>primacy-election-jdbc</artifactId>
  <name>Primacy on SQL databases</name>
  <description>What the stores for PostgreSQL and MySQL share</description>

  <properties>
    <japicmp.skip>false</japicmp.skip>
    <automatic.module.name>io.primacy.election.jdbc</automatic.module.name>
    <!-- Maven Central requires Javadoc, and this module has only an internal package. -->
    <javadoc.excluded.packages />
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-election-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The SQL stores copy this jar into their folders before the tests. -->
          <execution>
            <id>default-jar</id>
            <phase>process-classes</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
