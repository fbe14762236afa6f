<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.primacy</groupId>
    <artifactId>primacy</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>primacy-guice</artifactId>
  <name>Primacy for Guice</name>
  <description>A Guice module for elections, components and health checks</description>

  <properties>
    <japicmp.skip>false</japicmp.skip>
    <guice.version>7.0.0</guice.version>
    <automatic.module.name>io.primacy.guice</automatic.module.name>
    <allowed.modules>io.primacy:primacy-election-service</allowed.modules>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.primacy</groupId>
      <artifactId>primacy-election-service</artifactId>
    </dependency>
    <!-- Guice's usual jar contains an ASM that cannot read Java 25 classes. This one uses the ASM below. -->
    <dependency>
      <groupId>com.google.inject</groupId>
      <artifactId>guice</artifactId>
      <version>${guice.version}</version>
      <classifier>classes</classifier>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Declared here so that applications do not get the outdated version that Guice depends on. -->
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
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
      <!-- The inventory in tests/system loads this module's classes with these libraries. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>compile-class-path</id>
            <phase>process-classes</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>compile</includeScope>
              <outputFile>${project.build.directory}/compile-class-path.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
