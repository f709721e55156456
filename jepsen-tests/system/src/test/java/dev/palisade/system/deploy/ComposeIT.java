package dev.palisade.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The services of compose.yaml, and the commands in its first lines, without Docker. */
@Tag("slow")
@Timeout(1_200)
@ResourceLock("the network of the containers")
class ComposeIT {
  private final List<Process> processes = new ArrayList<>();

  @TempDir private Path folder = Path.of("");

  @Test
  void theFirstCommandWorksWhicheverNodeLeads() throws Exception {
    Outcome.assumeInstalled("socat");
    String file = Files.readString(Containers.REPOSITORY.resolve("docs/deploy/compose.yaml"));
    String[] steps = file.split("docker compose up", 2);
    Containers containers = new Containers(folder.resolve("image"));
    try {
      Containers.Network machine = containers.network();
      shell(machine, commandsIn(steps[0]).replace("sudo ", ""));
      List<String> inside = up(containers, machine, file);
      for (int node = 1; node <= 3; node++) {
        List<String> transfer = new ArrayList<>(inside);
        transfer.addAll(List.of("palisade", "member", "transfer", String.valueOf(node)));
        transfer.addAll(List.of("--endpoints", "palisade-1:7002,palisade-2:7002,palisade-3:7002"));
        // On a busy machine, the first TLS handshakes of a new JVM outlast the default timeout.
        transfer.addAll(List.of("--timeout", "1m"));
        String leads = "node " + node + " leads";
        await()
            .atMost(Duration.ofMinutes(5)) // The nodes may still be starting.
            .untilAsserted(
                () ->
                    assertThat(Outcome.of(transfer).text())
                        .as("the nodes' log:%n%s", Files.readString(folder.resolve("log")))
                        .contains(leads));
        String put = commandsIn(steps[1]) + " --timeout 2m";
        assertThat(shell(machine, put)).contains("revision");
      }
    } finally {
      for (Process process : processes) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
      }
      containers.remove();
    }
  }

  /** Starts the services, and publishes their ports. Returns how to run a command in the last. */
  private List<String> up(Containers containers, Containers.Network machine, String file)
      throws Exception {
    Object parsed =
        new Load(LoadSettings.builder().setSchema(new CoreSchema()).build()).loadFromString(file);
    JsonNode services = JsonMapper.shared().valueToTree(parsed).path("services");
    Path hosts = folder.resolve("hosts");
    StringBuilder names = new StringBuilder("127.0.0.1 localhost\n");
    Map<String, Containers.Network> networks = new TreeMap<>();
    for (String name : services.propertyNames()) {
      networks.put(name, containers.network());
      names.append(networks.get(name).address()).append(' ').append(name).append('\n');
    }
    Files.writeString(hosts, names);
    List<String> inside = List.of();
    for (String name : services.propertyNames()) {
      JsonNode service = services.path(name);
      Containers.Network network = networks.get(name);
      String user = service.path("user").asString();
      Map<String, Path> mounts = new TreeMap<>(Map.of("/etc/hosts", hosts));
      mounts.put("/tmp", folder.resolve("tmp-" + name));
      shell(machine, "mkdir -m 1777 tmp-" + name);
      for (JsonNode volume : service.path("volumes")) {
        String[] parts = volume.asString().split(":", -1);
        mounts.put(parts[1], folder.resolve(parts[0]));
        if (!parts[0].startsWith(".")) { // A named volume gets the owner of the image's folder.
          shell(machine, "mkdir %1$s; chown %2$s %1$s".formatted(parts[0], user));
        }
      }
      Map<String, String> env = new TreeMap<>();
      service.path("environment").forEachEntry((key, value) -> env.put(key, value.asString()));
      Containers.View view = new Containers.View(name, user, mounts, env);
      inside = containers.command(network, view, List.of());
      start(containers.command(network, view, List.of("/opt/palisade/bin/palisade", "server")));
      String[] port = service.at("/ports/0").asString().split(":", -1);
      start(
          machine.run(
              List.of(
                  "socat",
                  "TCP4-LISTEN:%s,bind=%s,fork".formatted(port[1], port[0]),
                  "TCP4:%s:%s".formatted(network.address(), port[2]))));
    }
    return inside;
  }

  private void start(List<String> command) throws Exception {
    processes.add(Outcome.start(command, folder.resolve("log")));
  }

  private String shell(Containers.Network machine, String script) throws Exception {
    return Outcome.of(machine.run(List.of("sh", "-ec", Containers.shellIn(folder) + script))).ok();
  }

  private static String commandsIn(String comments) {
    return comments
        .lines()
        .filter(line -> line.startsWith("#   "))
        .map(line -> line.substring(1))
        .collect(Collectors.joining("\n"));
  }
}
