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
  <artifactId>palisade-kvstore-cli</artifactId>
  <name>Palisade: the palisade command</name>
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
      <artifactId>palisade-kvstore-server</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-kvstore-rocks</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-kvstore-command</artifactId>
    </dependency>
    <!-- Commands that register themselves. Nothing here is compiled against them, only tests are. -->
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-test-commands</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <!-- Only so that ArchitectureTest sees them. -->
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-guard-kafka</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-guard-objects</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-guard-shedlock</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-guard-spring</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- DeployTest reads the manifests for Kubernetes with its types. -->
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-apps</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-policy</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-golden</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry.proto</groupId>
      <artifactId>opentelemetry-proto</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.deque.html.axe-core</groupId>
      <artifactId>selenium</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- RimMutantsIT runs single tests of other modules. -->
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <finalName>palisade-cli</finalName>
    <plugins>
      <!-- Jars carry versions in their names: those of another commit would stay on the class path. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>stale-jars</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}/lib</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- target/lib holds the whole class path, for scripts/palisade. This jar is written last and
           anew each time: its age tells the script whether a build is needed. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/lib</outputDirectory>
          <forceCreation>true</forceCreation>
          <archive>
            <manifest>
              <mainClass>dev.palisade.cli.Palisade</mainClass>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Unpacks RocksDB's native library for this machine, which each node would do anew, then
           runs nodes, commands and a short load, and records the classes and the profiles of
           methods that they use: later starts begin with them. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>warm-up</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.command}</executable>
              <commandlineArgs>"@${project.basedir}/src/main/resources/dev/palisade/cli/local/server.options" -Xmx512m -XX:MaxDirectMemorySize=512m -XX:AOTCacheOutput=${project.build.directory}/palisade.aot -Xlog:aot=off -Xlog:cds=off -cp "${project.build.directory}/lib/*" dev.palisade.cli.WarmUp "${project.build.directory}"</commandlineArgs>
              <outputFile>${project.build.directory}/warm-up.log</outputFile>
              <!-- Without the record all works, only slower. -->
              <successCodes>
                <successCode>0</successCode>
                <successCode>1</successCode>
              </successCodes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Two classes at a time: the modules that are left all wait for this one. -->
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
      <!-- The processes of these tests are started as by the launcher, from this folder. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Two classes at a time: each also waits for elections, time-outs and disks. -->
          <forkCount>2</forkCount>
          <systemPropertyVariables>
            <palisade.home>${project.build.directory}</palisade.home>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- Nodes and commands of these tests live for seconds: optimizing their code, or
                 compiling it in advance, costs more than it saves. -->
            <PALISADE_JVM>-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining</PALISADE_JVM>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
