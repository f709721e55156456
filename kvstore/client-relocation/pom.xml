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
  <artifactId>palisade-kvstore-client</artifactId>
  <packaging>pom</packaging>
  <name>Palisade: earlier name of the Java client</name>
  <description>Leads builds that depend on palisade-kvstore-client to palisade-client</description>
  <distributionManagement>
    <relocation>
      <artifactId>palisade-client</artifactId>
      <message>The Java client of Palisade is now named palisade-client.</message>
    </relocation>
  </distributionManagement>
</project>
