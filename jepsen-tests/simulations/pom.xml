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
  <artifactId>palisade-simulations</artifactId>
  <name>Palisade: simulations of every build</name>
  <!-- The tests of the simulator. They take minutes, and nothing waits for this module. -->
  <properties>
    <module.internal>true</module.internal>
    <!-- Other tests have deadlines, so these run at a lower priority. At the lowest, they would take
         hours beside a busy program; only the long runs of the full build accept that. -->
    <jvm.nice>4</jvm.nice>
    <jvm.priority>-XX:ThreadPriorityPolicy=1 -XX:CompilerThreadPriority=${jvm.nice} -XX:JavaPriority5_To_OSPriority=${jvm.nice}</jvm.priority>
    <jvm.flags.tests>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m -XX:+UseSerialGC ${jvm.priority}</jvm.flags.tests>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-simulator</artifactId>
    </dependency>
  </dependencies>
  <profiles>
    <!-- The whole build waits for the server, and leaves a core idle while it builds the command.
         So these tests begin between the two. -->
    <profile>
      <id>all-modules</id>
      <activation>
        <property>
          <name>tests.failLast</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.palisade</groupId>
          <artifactId>palisade-kvstore-server</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <!-- They then run for long enough to gain from the optimizing compiler. -->
    <profile>
      <id>full</id>
      <properties>
        <jvm.nice>19</jvm.nice>
        <jvm.flags.tests>-XX:+UseSerialGC ${jvm.priority}</jvm.flags.tests>
      </properties>
    </profile>
  </profiles>
</project>
