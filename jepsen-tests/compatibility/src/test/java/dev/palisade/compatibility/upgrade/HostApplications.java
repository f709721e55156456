package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.LeastVersions.find;
import static dev.palisade.compatibility.upgrade.StagedLibraries.CHECKOUT;
import static dev.palisade.compatibility.upgrade.StagedLibraries.VERSION;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Applications that Maven builds around the client, in the ways that teams do. Each has a folder
 * with {@code target/app.jar}, and the list of its libraries in {@code class-path}.
 */
final class HostApplications {
  private static final Path SOURCES =
      Path.of("src/test/resources/dev/palisade/compatibility/hosts");

  private static final String POM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>example</groupId><artifactId>%s</artifactId><version>1</version>
        <properties><maven.compiler.release>17</maven.compiler.release></properties>
        %s
        <dependencies>%s</dependencies>
        <build><finalName>app</finalName><plugins>%s</plugins></build>
      </project>
      """;

  private static final String LIST =
      plugin(
          "maven-dependency-plugin",
          "3.8.1",
          "build-classpath",
          "<outputFile>class-path</outputFile><includeScope>runtime</includeScope>");
  private static final String SHADE = plugin("maven-shade-plugin", "3.6.0", "shade", "");
  private static final String ASSEMBLY =
      plugin(
          "maven-assembly-plugin",
          "3.7.1",
          "single",
          "<appendAssemblyId>false</appendAssemblyId><descriptorRefs><descriptorRef>jar-with-dependencies</descriptorRef></descriptorRefs>");
  private static final String BOOT =
      "<plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId><configuration><mainClass>example.BootHost</mainClass></configuration></plugin>";

  private static final String CLIENT = ours("palisade-client", "");
  private static final String STANDALONE = ours("palisade-client-standalone", "");
  private static final String WITHOUT_CLIENT =
      "<exclusions><exclusion><groupId>dev.palisade</groupId><artifactId>palisade-client</artifactId></exclusion></exclusions>";
  private static final String ACTUATOR =
      dependency(
          "org.springframework.boot:spring-boot-starter-actuator:${project.parent.version}", "");

  private static final String OLD_PROTOBUF = "com.google.protobuf:protobuf-bom:3.25.5";
  private static final String OLD_GRPC = "io.grpc:grpc-bom:1.58.0";
  private static final String OLD_NETTY = "io.netty:netty-bom:4.1.118.Final";

  /** What an application has that calls gRPC itself. */
  private static final String OWN_GRPC =
      dependency("io.grpc:grpc-netty:1.58.0", "") + dependency("io.grpc:grpc-protobuf:1.58.0", "");

  private HostApplications() {}

  static void buildIn(Path folder) throws IOException, InterruptedException {
    StagedLibraries.stage(folder);
    Map<String, String> poms = poms();
    for (Map.Entry<String, String> application : poms.entrySet()) {
      Path project = folder.resolve(application.getKey());
      Path sources = Files.createDirectories(project.resolve("src/main/java/example"));
      Files.writeString(project.resolve("pom.xml"), application.getValue());
      Files.copy(SOURCES.resolve("Host.java.txt"), sources.resolve("Host.java"));
      if (application.getKey().startsWith("boot")) {
        Files.copy(SOURCES.resolve("BootHost.java.txt"), sources.resolve("BootHost.java"));
      }
    }
    Files.writeString(
        folder.resolve("module/src/main/java/module-info.java"),
        "module example { requires dev.palisade.client; }");
    String modules =
        "<packaging>pom</packaging><modules><module>%s</module></modules>"
            .formatted(String.join("</module><module>", poms.keySet()));
    Files.writeString(folder.resolve("pom.xml"), POM.formatted("all", modules, "", ""));
    StagedLibraries.maven(folder, "-Dmaven.test.skip", "package");
  }

  private static Map<String, String> poms() throws IOException {
    String boot =
        "<parent><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId><version>%s</version><relativePath/></parent>"
            .formatted(find("<spring-boot.version>(.+)<", CHECKOUT.resolve("pom.xml")));
    String starter = "palisade-spring-boot-starter";
    String allOld = managing(OLD_PROTOBUF, OLD_GRPC, OLD_NETTY);
    Map<String, String> poms = new LinkedHashMap<>();
    add(poms, "shade", "", CLIENT, SHADE);
    add(poms, "assembly", "", CLIENT, ASSEMBLY);
    add(poms, "module", "", CLIENT, LIST);
    add(poms, "boot", boot, ACTUATOR + ours(starter, ""), BOOT);
    add(
        poms,
        "boot-standalone",
        boot,
        ACTUATOR + ours(starter, WITHOUT_CLIENT) + STANDALONE,
        BOOT + LIST);
    add(poms, "standalone", "", STANDALONE, LIST);
    add(poms, "old-standalone", allOld, OWN_GRPC + STANDALONE, SHADE + LIST);
    add(poms, "old-Protobuf", managing(OLD_PROTOBUF), CLIENT, LIST);
    add(poms, "old-gRPC", managing(OLD_GRPC), CLIENT, LIST);
    add(poms, "old-Netty", managing(OLD_NETTY), CLIENT, LIST);
    return poms;
  }

  private static void add(
      Map<String, String> poms, String name, String head, String dependencies, String plugins) {
    poms.put(name, POM.formatted(name, head, dependencies, plugins));
  }

  private static String ours(String artifact, String more) {
    return dependency("dev.palisade:" + artifact + ":" + VERSION, more);
  }

  private static String dependency(String coordinates, String more) {
    String[] parts = coordinates.split(":", -1);
    return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>%s</dependency>"
        .formatted(parts[0], parts[1], parts[2], more);
  }

  private static String managing(String... boms) {
    StringBuilder imports = new StringBuilder();
    for (String bom : boms) {
      imports.append(dependency(bom, "<type>pom</type><scope>import</scope>"));
    }
    return "<dependencyManagement><dependencies>%s</dependencies></dependencyManagement>"
        .formatted(imports);
  }

  private static String plugin(String artifact, String version, String goal, String settings) {
    return "<plugin><artifactId>%s</artifactId><version>%s</version><executions><execution><phase>package</phase><goals><goal>%s</goal></goals></execution></executions><configuration>%s</configuration></plugin>"
        .formatted(artifact, version, goal, settings);
  }
}
