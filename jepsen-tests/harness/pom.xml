<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.palisade</groupId>
    <artifactId>palisade-parent</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>palisade-harness</artifactId>
  <name>Palisade: tests against real processes</name>
  <description>Runs replicated systems under faults, records what clients see, and judges it</description>
  <properties>
    <module.name>dev.palisade.harness</module.name>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-recipes</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-tls</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-processes</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-checker</artifactId>
    </dependency>
    <!-- Attacks speak the wire contract without the client. -->
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-proto</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-proto-etcd</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
  </dependencies>
</project>
