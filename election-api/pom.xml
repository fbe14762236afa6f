<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.primacy</groupId>
    <artifactId>primacy</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>primacy-election-api</artifactId>
  <name>Primacy election API</name>
  <description>The API, the backend SPI and the election core, on the JDK alone</description>

  <properties>
    <japicmp.skip>false</japicmp.skip>
    <javadoc.on.class.path>false</javadoc.on.class.path>
    <!-- Many tests cause warnings on purpose, which would bury the results. -->
    <tests.logging>src/test/resources/logging.properties</tests.logging>
    <tests.processes>2</tests.processes>
  </properties>

  <build>
    <resources>
      <resource>
        <directory>src/main/filtered</directory>
        <filtering>true</filtering>
        <targetPath>io/primacy/election/internal/text</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>jdk-alone</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>election-api runs on the JDK alone: provided and test scope only.</message>
                  <excludes>
                    <exclude>*:*:*:*:compile</exclude>
                    <exclude>*:*:*:*:runtime</exclude>
                    <exclude>*:*:*:*:system</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A build that skips the tests does not need the test support module. -->
    <profile>
      <id>test-support</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.primacy</groupId>
          <artifactId>primacy-test-support</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
