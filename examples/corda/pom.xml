<?xml version="1.0" encoding="UTF-8"?>
<!-- Only lists the downloads. The demo compiles against the libraries inside corda.jar. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>corda-pair</artifactId>
  <version>1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <stripVersion>true</stripVersion>
          <outputDirectory>target/jars</outputDirectory>
          <artifactItems>
            <item><groupId>net.corda</groupId><artifactId>corda</artifactId><version>4.11.8</version></item>
            <item><groupId>net.corda</groupId><artifactId>corda-finance-contracts</artifactId><version>4.11.8</version></item>
            <item><groupId>net.corda</groupId><artifactId>corda-finance-workflows</artifactId><version>4.11.8</version></item>
          </artifactItems>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
