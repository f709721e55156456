<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.palisade</groupId>
  <artifactId>palisade-parent</artifactId>
  <version>0.6.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Palisade</name>
  <description>A Raft-replicated key-value store that enforces fencing tokens</description>
  <url>https://palisade.dev</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <developers>
    <developer>
      <id>palisade</id>
      <name>The Palisade project</name>
      <url>https://palisade.dev</url>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:https://palisade.dev/palisade.git</connection>
    <url>https://palisade.dev/palisade.git</url>
  </scm>

  <modules>
    <module>jepsen-tests/golden</module>
    <module>jepsen-tests/checker</module>
    <module>proto</module>
    <module>proto/etcd</module>
    <module>raft/tls</module>
    <module>kvstore/processes</module>
    <module>raft/core</module>
    <module>raft/node</module>
    <module>kvstore/state</module>
    <module>kvstore/edge</module>
    <module>kvstore/http</module>
    <module>kvstore/console</module>
    <module>kvstore/etcd</module>
    <module>kvstore/rocks</module>
    <module>kvstore/backup</module>
    <module>kvstore/migration</module>
    <module>kvstore/server</module>
    <module>kvstore/client</module>
    <module>kvstore/client-micrometer</module>
    <module>kvstore/client-standalone</module>
    <module>kvstore/recipes</module>
    <module>kvstore/bom</module>
    <module>kvstore/guards/jdbc</module>
    <module>kvstore/guards/kafka</module>
    <module>kvstore/guards/objects</module>
    <module>kvstore/guards/requests</module>
    <module>kvstore/guards/shedlock</module>
    <module>kvstore/guards/spring</module>
    <module>jepsen-tests/simulator</module>
    <module>jepsen-tests/simulations</module>
    <module>jepsen-tests/harness</module>
    <module>kvstore/cli</module>
    <module>jepsen-tests/commands</module>
    <module>jepsen-tests/system</module>
    <module>jepsen-tests/junit</module>
    <module>kvstore/guards/boot</module>
    <module>kvstore/guards/examples</module>
    <module>jepsen-tests/compatibility</module>
    <module>jepsen-tests/results</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Internal modules are not published: others need them only inside the server. -->
    <module.internal>false</module.internal>
    <!-- The module's name on a module path; each published module has its own. -->
    <module.name>dev.palisade.internal</module.name>
    <!-- Netty and RocksDB load native code and use Unsafe; both are allowed, so nothing is warned. -->
    <jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.flags>
    <!-- See the profile short-lived. -->
    <jvm.flags.tests/>
    <!-- See the profile huge-pages. -->
    <jvm.pages/>
    <!-- The nodes and commands that tests start live for seconds: optimizing their code, or
         compiling it in advance, costs more than it saves. -->
    <jvm.flags.processes>-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining ${jvm.pages}</jvm.flags.processes>
    <!-- The profile full gives the random tests more seeds. -->
    <tests.sizes/>
    <!-- Whether a skipped test of a guarantee fails a build of all modules. -->
    <tests.skipNoGuarantee>false</tests.skipNoGuarantee>
    <!-- "check" refuses unformatted sources, "write" formats them: scripts/format. -->
    <format.mode>check</format.mode>
    <format.skip>false</format.skip>
    <!-- The folder from which the launcher runs the command. -->
    <palisade.built>${maven.multiModuleProjectDirectory}/kvstore/cli/target</palisade.built>
    <!-- The java on the path may be an older one. -->
    <java.command>${java.home}/bin/java</java.command>

    <grpc.version>1.85.1</grpc.version>
    <!-- Generated code needs a runtime at least as new as its generator, and Spring Boot chooses the
         runtime of an application. These are the least versions of docs/build/client.md. -->
    <grpc.generator.version>1.80.0</grpc.generator.version>
    <protobuf.generator.version>4.34.2</protobuf.generator.version>
    <netty.version>4.2.22.Final</netty.version>
    <guava.version>33.7.2</guava.version>
    <protobuf.version>4.36.2</protobuf.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <aws.version>2.59.7</aws.version>
    <jspecify.version>1.0.1</jspecify.version>
    <slf4j.version>2.0.17</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <spring-boot.version>4.1.2</spring-boot.version>
    <errorprone.version>2.52.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <jmh.version>1.37</jmh.version>
    <googlejavaformat.version>1.35.0</googlejavaformat.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Protocol buffers: the wire contracts; managed because grpc brings an older one. -->
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- gRPC over Netty: links between peers, and the public interface. -->
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- gRPC brings versions of these two with known vulnerabilities; see docs/operate/security.md. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}-android</version>
      </dependency>
      <!-- The storage engine below the state machine. -->
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <!-- Nullness annotations, read by NullAway. -->
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <!-- Logging interface. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <!-- Netty and grpc log through java.util.logging; this leads them into the same log. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jul-to-slf4j</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <!-- Logging, as text or as JSON lines. -->
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <!-- Metrics, in the formats of Prometheus. -->
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>1.17.2</version>
      </dependency>
      <!-- Writes those formats; the version that Micrometer brings. -->
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-formats</artifactId>
        <version>1.7.0</version>
      </dependency>
      <!-- Traces of calls. -->
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>1.68.0</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- What a collector receives, for tests. -->
      <dependency>
        <groupId>io.opentelemetry.proto</groupId>
        <artifactId>opentelemetry-proto</artifactId>
        <version>1.11.0-alpha</version>
      </dependency>
      <!-- Parses the schedules of jobs. -->
      <dependency>
        <groupId>com.cronutils</groupId>
        <artifactId>cron-utils</artifactId>
        <version>9.2.1</version>
      </dependency>
      <!-- JSON, for the console and the keys of the recipes. -->
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>2.14.0</version>
      </dependency>
      <!-- Charts of the console. -->
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>uplot</artifactId>
        <version>1.6.30</version>
      </dependency>
      <!-- Updates the console's pages without losing the focus. -->
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>preact</artifactId>
        <version>10.24.3</version>
      </dependency>
      <!-- Checks that the console's pages are accessible; only its script is used. -->
      <dependency>
        <groupId>com.deque.html.axe-core</groupId>
        <artifactId>selenium</artifactId>
        <version>4.10.1</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Command line. -->
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <!-- Latency quantiles. -->
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>2.2.2</version>
      </dependency>
      <!-- Zipfian keys. -->
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-rng-sampling</artifactId>
        <version>1.6</version>
      </dependency>
      <!-- Databases that the guard for SQL is tested against. -->
      <dependency>
        <groupId>com.h2database</groupId>
        <artifactId>h2</artifactId>
        <version>2.5.252</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>42.7.14</version>
      </dependency>
      <!-- The two drivers that the guard for SQL is tested with on MariaDB. -->
      <dependency>
        <groupId>org.mariadb.jdbc</groupId>
        <artifactId>mariadb-java-client</artifactId>
        <version>3.5.3</version>
      </dependency>
      <dependency>
        <groupId>com.mysql</groupId>
        <artifactId>mysql-connector-j</artifactId>
        <version>8.4.0</version>
      </dependency>
      <!-- Archives in buckets, over the JDK's HTTP connections. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${aws.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>url-connection-client</artifactId>
        <version>${aws.version}</version>
      </dependency>
      <!-- Streams JSON for import, export and the checker, and knows the line of an error. -->
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>3.2.3</version>
      </dependency>
      <!-- Finds the name that a user has misspelt. -->
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-text</artifactId>
        <version>1.15.0</version>
      </dependency>
      <!-- Reads the byte order mark of a history. -->
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>2.22.0</version>
      </dependency>
      <!-- Reads etcd's configuration file, which is YAML 1.1, and decodes settings and secrets. -->
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>2.7</version>
      </dependency>
      <!-- Compares the versions of a key. It needs no other library. -->
      <dependency>
        <groupId>io.github.java-diff-utils</groupId>
        <artifactId>java-diff-utils</artifactId>
        <version>4.18</version>
      </dependency>
      <!-- Has bcrypt, with which etcd hashes passwords. It needs nothing else of Spring. -->
      <dependency>
        <groupId>org.springframework.security</groupId>
        <artifactId>spring-security-crypto</artifactId>
        <version>7.2.0</version>
      </dependency>
      <!-- Signs the requests of the guard for objects in its test against an S3 server. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>http-auth-aws</artifactId>
        <version>${aws.version}</version>
      </dependency>
      <!-- What the guard for topics and the adapters for locks adapt to. -->
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>4.4.0</version>
      </dependency>
      <!-- A broker, for a test; only that test needs it. -->
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka_2.13</artifactId>
        <version>4.4.0</version>
      </dependency>
      <dependency>
        <groupId>net.javacrumbs.shedlock</groupId>
        <artifactId>shedlock-core</artifactId>
        <version>7.9.0</version>
      </dependency>
      <!-- ShedLock's own tests of a provider; later versions of them are not published. -->
      <dependency>
        <groupId>net.javacrumbs.shedlock</groupId>
        <artifactId>shedlock-test-support</artifactId>
        <version>6.6.1</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.integration</groupId>
        <artifactId>spring-integration-core</artifactId>
        <version>7.1.2</version>
      </dependency>
      <!-- What the starter starts in; together with Spring Integration's version. -->
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-autoconfigure</artifactId>
        <version>${spring-boot.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-health</artifactId>
        <version>${spring-boot.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-test</artifactId>
        <version>${spring-boot.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>1.17.2</version>
      </dependency>
      <!-- @PostConstruct and @PreDestroy, for a test of the starter. -->
      <dependency>
        <groupId>jakarta.annotation</groupId>
        <artifactId>jakarta.annotation-api</artifactId>
        <version>3.0.0</version>
      </dependency>
      <!-- Types of Kubernetes, and their reader, for a test of the manifests. -->
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>kubernetes-model-apps</artifactId>
        <version>8.0.0</version>
      </dependency>
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>kubernetes-model-policy</artifactId>
        <version>8.0.0</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.dataformat</groupId>
        <artifactId>jackson-dataformat-yaml</artifactId>
        <version>3.2.3</version>
      </dependency>
      <!-- Test framework. -->
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>6.1.3</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- The rules of Flow, as tests of watches and observers. JUnit runs them, so they need only
           TestNG's assertions and none of its dependencies. -->
      <dependency>
        <groupId>org.reactivestreams</groupId>
        <artifactId>reactive-streams-tck-flow</artifactId>
        <version>1.0.4</version>
        <exclusions>
          <exclusion>
            <groupId>com.beust</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.google.inject</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>junit</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.apache.ant</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.yaml</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Assertions that read as sentences. -->
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>3.27.7</version>
      </dependency>
      <!-- Waiting for a condition, with a bound. -->
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>4.3.0</version>
      </dependency>
      <!-- Compares the Java libraries with those of earlier releases; its XML reports are not used. -->
      <dependency>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp</artifactId>
        <version>0.27.0</version>
        <exclusions>
          <exclusion>
            <groupId>org.glassfish.jaxb</groupId>
            <artifactId>jaxb-runtime</artifactId>
          </exclusion>
          <exclusion>
            <groupId>jakarta.xml.bind</groupId>
            <artifactId>jakarta.xml.bind-api</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- The arrows between the rooms, as tests. -->
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>1.5.0</version>
      </dependency>

      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-golden</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-tls</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-processes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-raft-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-raft-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-kvstore-state</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- Benchmarks. -->
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-checker</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-simulator</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-kvstore-rocks</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-kvstore-backup</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-kvstore-edge</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-kvstore-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-kvstore-console</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-kvstore-etcd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-kvstore-migration</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-proto-etcd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-kvstore-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-client-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-recipes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-guard-jdbc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-guard-kafka</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-guard-objects</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-guard-requests</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-guard-shedlock</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-guard-spring</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-harness</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-kvstore-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.palisade</groupId>
        <artifactId>palisade-test-commands</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
          <configuration>
            <!-- Modules share classes of their tests; others look for that archive, an empty one if
                 need be, even in a build without tests, such as that of scripts/palisade. -->
            <skip>false</skip>
            <archive>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
          <configuration>
            <skip>${module.internal}</skip>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <!-- Error Prone runs apart, in LintIT. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.14.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.4</version>
          <configuration>
            <argLine>${jvm.flags} ${jvm.flags.tests} ${jvm.pages} ${tests.sizes}</argLine>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <!-- Tests of real processes: *IT. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.5.4</version>
          <configuration>
            <argLine>${jvm.flags} ${jvm.flags.tests} ${jvm.pages} ${tests.sizes}</argLine>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.11</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <!-- The formatter parses with the JVM it runs in, so it too runs in the selected JDK; once for
           the whole repository. scripts/format rewrites what this refuses. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- For LintIT and the scripts, which work on a module from outside. -->
          <execution>
            <id>test-class-path</id>
            <phase>test-compile</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/class-path</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>fetch-formatter</id>
            <inherited>false</inherited>
            <phase>verify</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>com.google.googlejavaformat</groupId>
                  <artifactId>google-java-format</artifactId>
                  <version>${googlejavaformat.version}</version>
                  <classifier>all-deps</classifier>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <destFileName>google-java-format.jar</destFileName>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>format</id>
            <phase>verify</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${format.skip}</skip>
              <executable>${java.command}</executable>
              <commandlineArgs>${jvm.pages} -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow --add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED --add-exports=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED --add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED --add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED --add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED --add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED -cp "${project.build.directory}/google-java-format.jar" "${project.basedir}/scripts/FormatSources.java" ${format.mode} "${project.basedir}"</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- ./mvnw runs Maven on JDK 25 or later. On an older one, this finds such a JDK. -->
    <profile>
      <id>old-jdk</id>
      <activation>
        <jdk>(,25)</jdk>
      </activation>
      <properties>
        <java.command>java</java.command>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-toolchains-plugin</artifactId>
            <version>3.2.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>select-jdk-toolchain</goal>
                </goals>
              </execution>
            </executions>
            <configuration>
              <version>[25,)</version>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- A build runs the short tier, whose tests end before the optimizing compiler pays off.
         What you select with -Dtest, such as a benchmark, always runs, with the JVM's defaults. -->
    <profile>
      <id>short-lived</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <properties>
        <jvm.flags.tests>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m -XX:+UseSerialGC</jvm.flags.tests>
        <excludedGroups>long,slow</excludedGroups>
      </properties>
    </profile>
    <!-- In a virtual machine, a young JVM saves about a tenth of its time with huge pages. -->
    <profile>
      <id>huge-pages</id>
      <activation>
        <os>
          <name>linux</name>
        </os>
      </activation>
      <properties>
        <jvm.pages>-XX:+UseTransparentHugePages -Xlog:pagesize=off</jvm.pages>
      </properties>
    </profile>
    <!-- Maven skips every module that needs a failed one. So where ./mvnw verifies all modules, a
         failed test fails only the last module, jepsen-tests/results. -->
    <profile>
      <id>all-modules</id>
      <activation>
        <property>
          <name>tests.failLast</name>
        </property>
      </activation>
      <properties>
        <maven.test.failure.ignore>true</maven.test.failure.ignore>
      </properties>
    </profile>
    <!-- The long tier alone, after a build that has run the short one. -->
    <profile>
      <id>long</id>
      <properties>
        <groups>long</groups>
        <excludedGroups>slow</excludedGroups>
        <format.skip>true</format.skip>
      </properties>
    </profile>
    <!-- Both tiers. -->
    <profile>
      <id>both</id>
      <properties>
        <excludedGroups>slow</excludedGroups>
      </properties>
    </profile>
    <!-- Also the longer runs of each guarantee, and the tests of tools; see CONTRIBUTING.md. -->
    <profile>
      <id>full</id>
      <properties>
        <excludedGroups/>
        <tests.sizes>-Dtests.full=true -Dmutants=all -Dsim.seeds=300 -Dsim.commit.seeds=100 -Dsim.repeated.seeds=8 -Dsim.detected.seeds=8 -Dlog.seeds=4 -Draft.runs=8000 -Dpalisade.agreement.histories=50000 -Dpalisade.nil.histories=1500 -Droles.operations=100000 -Dpalisade.seeds=3</tests.sizes>
      </properties>
    </profile>
    <!-- PIT changes the classes that keep the promises, one operator or call at a time, and lists
         the changes that the fast tests of the module do not notice; see CONTRIBUTING.md. -->
    <profile>
      <id>pit</id>
      <properties>
        <pit.storage>*.rocks.Memtable*,*.rocks.TableFiles*,*.rocks.RocksStore*</pit.storage>
        <pit.leases>*.edge.lease.LeaseClock*,*.edge.lease.Renewal,*.edge.lease.Leases,*.edge.lock.LeaseAndLockRounds,*.state.lease.Leases,*.state.LeaseCommands,*.engine.LeaseKeeper*,*.engine.LeaseWindow</pit.leases>
        <pit.watches>*.edge.watch.Watch*,*.state.keys.RecentRevisions,*.state.ChangeReader,*.engine.Watch*</pit.watches>
        <pit.sessions>*.state.session.Session*,*.edge.session.SessionExpiry,*.engine.SessionKeeper*,*.engine.AckWindow</pit.sessions>
        <pit.roles>*.state.auth.Authorizer*,*.state.auth.Needs,*.access.Policy,*.access.Rights,*.access.Interval*</pit.roles>
        <!-- A module names its own tests: those of others need another working directory. -->
        <pit.tests>none</pit.tests>
        <pit.classes>${pit.storage},${pit.leases},${pit.watches},${pit.sessions},${pit.roles}</pit.classes>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.30.2</version>
            <dependencies>
              <!-- Despite its name, it also runs JUnit 6. -->
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>1.2.3</version>
              </dependency>
            </dependencies>
            <configuration>
              <targetClasses>${pit.classes}</targetClasses>
              <targetTests>${pit.tests}</targetTests>
              <!-- Each surviving mutant costs the time of all tests that reach it. -->
              <excludedTestClasses>*DamageTest,*FlipTest,*Backup*Test,*CostTest,*_jmhTest,*.recovery.*,*.ModelOverRocksTest,*.HandoversTest</excludedTestClasses>
              <argLine>${jvm.flags} ${jvm.flags.tests} -Xmx1g -Dstate.runs=10 -Djunit.jupiter.execution.parallel.enabled=false</argLine>
              <parseSurefireArgLine>false</parseSurefireArgLine>
              <failWhenNoMutations>false</failWhenNoMutations>
              <outputFormats>HTML,XML</outputFormats>
            </configuration>
            <executions>
              <execution>
                <phase>test-compile</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- What Maven Central requires of a release; scripts/release uses it. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.3.1</version>
            <configuration>
              <skipSource>${module.internal}</skipSource>
            </configuration>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.11.2</version>
            <configuration>
              <skip>${module.internal}</skip>
              <doclint>none</doclint>
              <quiet>true</quiet>
              <notimestamp>true</notimestamp>
              <detectOfflineLinks>false</detectOfflineLinks>
              <detectJavaApiLink>false</detectJavaApiLink>
            </configuration>
            <executions>
              <execution>
                <id>documentation</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Signatures, with the key that gpg uses by default. -->
    <profile>
      <id>sign</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.7</version>
            <configuration>
              <skip>${module.internal}</skip>
            </configuration>
            <executions>
              <execution>
                <id>signatures</id>
                <phase>verify</phase>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Other systems, for "palisade bench compare" alone: the ordinary build fetches none of them. -->
    <profile>
      <id>peers</id>
      <modules>
        <module>jepsen-tests/peers</module>
      </modules>
    </profile>
  </profiles>
</project>
