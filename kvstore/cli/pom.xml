<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.palisade</groupId>
    <artifactId>palisade-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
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
      <artifactId>palisade-kvstore-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-kvstore-command</artifactId>
    </dependency>
    <!-- The tools: commands that register themselves, and all that only they need. The scope keeps
         them off a node's class path; ArchitectureTest checks that nothing here uses them. -->
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-test-commands</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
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
    <!-- An S3 server, for ContinuousBackupIT. -->
    <dependency>
      <groupId>dev.palisade</groupId>
      <artifactId>palisade-guard-objects</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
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
      <!-- Jars carry versions in their names: those of another commit would stay on the class path.
           The warm-up cache is valid only for the jars that it was made with. -->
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
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>lib/**</include>
                    <include>*.aot</include>
                  </includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- target/lib gets the product, and target/lib/tools what only the tools need. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>product</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>tools</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-dependencies</goal>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>provided</includeScope>
              <outputDirectory>${project.build.directory}/lib/tools</outputDirectory>
              <outputProperty>tools.class.path</outputProperty>
              <prefix>tools</prefix>
              <fileSeparator>/</fileSeparator>
              <!-- A manifest wants a space, but Maven ignores a value that is only a space. -->
              <pathSeparator xml:space="preserve"> ./</pathSeparator>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- palisade-cli.jar is written last and anew each time: its age tells scripts/palisade whether
           a build is needed. The other two jars hold only a manifest. -->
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
        <executions>
          <!-- A node's whole class path. It names the jars of the product in a fixed order, which
               the warm-up cache needs. -->
          <execution>
            <id>server</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>server</classifier>
              <excludes>
                <exclude>**</exclude>
              </excludes>
              <archive>
                <manifest>
                  <addClasspath>true</addClasspath>
                  <useUniqueVersions>false</useUniqueVersions>
                </manifest>
                <manifestEntries>
                  <Class-Path>palisade-cli.jar</Class-Path>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
          <!-- Names the tools, so that lib/* reaches every class, as it does in earlier releases:
               the compatibility tests run the same programs against both. -->
          <execution>
            <id>tools</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>tools</classifier>
              <excludes>
                <exclude>**</exclude>
              </excludes>
              <archive>
                <manifestEntries>
                  <Class-Path>${tools.class.path}</Class-Path>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Unpacks RocksDB's native library for this machine, which each node would do anew, then
           runs nodes, commands and a short load, and records the classes and the profiles of
           methods that they use: later starts begin with them. The record serves every class path
           that begins with a node's. -->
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
              <commandlineArgs>"@${project.basedir}/../command/src/main/resources/dev/palisade/cli/local/server.options" -Xmx512m -XX:MaxDirectMemorySize=512m -XX:AOTCacheOutput=${project.build.directory}/palisade.aot -Xlog:aot=off -Xlog:cds=off -cp "${project.build.directory}/lib/palisade-cli-server.jar" dev.palisade.cli.WarmUp "${project.build.directory}"</commandlineArgs>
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
            <!-- Those of the S3 server that a test starts. -->
            <AWS_ACCESS_KEY_ID>guard</AWS_ACCESS_KEY_ID>
            <AWS_SECRET_ACCESS_KEY>only-for-tests</AWS_SECRET_ACCESS_KEY>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
