<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.primacy</groupId>
    <artifactId>primacy</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>primacy-kubernetes-server</artifactId>
  <name>Primacy API server of Kubernetes for tests</name>
  <description>Starts kube-apiserver and etcd on loopback; .ci/kubernetes-server installs them</description>

  <properties>
    <not.published>true</not.published>
  </properties>

  <build>
    <resources>
      <!-- Nodes in tests have the rights of the example. -->
      <resource>
        <directory>../../examples/kubernetes</directory>
        <includes>
          <include>rights.yaml</include>
        </includes>
        <targetPath>io/primacy/kubernetes</targetPath>
      </resource>
    </resources>
  </build>
</project>
