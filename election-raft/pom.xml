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
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.primacy.election.raft</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The tests mostly wait in real time, so running two classes at once halves the duration. -->
          <forkCount>2</forkCount>
          <systemPropertyVariables>
            <java.util.logging.config.file>${project.basedir}/src/test/logging.properties</java.util.logging.config.file>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
