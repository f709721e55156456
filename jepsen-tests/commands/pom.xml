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
  <artifactId>palisade-test-commands</artifactId>
  <name>Palisade: the commands that test and compare</name>
  <properties>
    <module.internal>true</module.internal>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-kvstore-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-simulator</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-checker</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-harness</artifactId>
    </dependency>
    <!-- "palisade bench" has clients of etcd's API, as gRPC and as JSON. -->
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-proto-etcd</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java-util</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <!-- "palisade demo zombie" writes to an SQL table and to a file service. -->
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-guard-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-guard-requests</artifactId>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-kvstore-cli</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <!-- These commands add themselves to the built product, in lib/tools, which no node loads. -->
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>tools</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-dependencies</goal>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <!-- All that the product lacks. -->
              <includeArtifactIds>commons-io,cron-utils,h2,palisade-checker,palisade-guard-jdbc,palisade-guard-requests,palisade-harness,palisade-recipes,palisade-simulator</includeArtifactIds>
              <outputDirectory>${palisade.built}/lib/tools</outputDirectory>
              <outputProperty>tools.class.path</outputProperty>
              <prefix>.</prefix>
              <fileSeparator>/</fileSeparator>
              <!-- A manifest wants a space, but Maven ignores a value that is only a space. -->
              <pathSeparator xml:space="preserve"> ./</pathSeparator>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- This jar is written last: its age tells scripts/palisade whether a build is needed. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${palisade.built}/lib/tools</outputDirectory>
          <archive>
            <manifestEntries>
              <Class-Path>${tools.class.path}</Class-Path>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
