<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.palisade</groupId>
    <artifactId>palisade-parent</artifactId>
    <version>0.2.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>palisade-compatibility</artifactId>
  <name>Palisade: tests against earlier releases</name>
  <!-- Only tests: they hold today's program against what the folder "released" records. -->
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
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- Tests of real processes start them from the command's build folder, as its own tests do. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <palisade.home>${project.basedir}/../../kvstore/cli/target</palisade.home>
          </systemPropertyVariables>
          <environmentVariables>
            <PALISADE_JVM>-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining</PALISADE_JVM>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
