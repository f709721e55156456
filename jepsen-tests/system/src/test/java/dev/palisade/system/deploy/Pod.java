package dev.palisade.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Runs the container of one pod with the files and the environment that its spec asks for. */
final class Pod {
  private final ControlPlane api;
  private final Containers containers;
  private final Containers.Network network;
  private final JsonNode pod;
  private final JsonNode container;
  private final Path folder;
  private final Map<String, Path> mounts = new TreeMap<>();
  private final Map<String, Map<String, String>> mountedSecrets = new TreeMap<>();
  private List<String> enter = List.of();
  private @Nullable Process process;
  private @Nullable Instant graceEnds;

  /**
   * @param given the file of names and the claimed volume, by their paths in the container
   */
  Pod(ControlPlane api, Containers containers, JsonNode pod, Path folder, Map<String, Path> given)
      throws IOException, InterruptedException {
    this.api = api;
    this.containers = containers;
    this.pod = pod;
    this.folder = Files.createDirectories(folder);
    container = pod.at("/spec/containers/0");

    network = containers.network();
    for (JsonNode mount : container.path("volumeMounts")) {
      assertThat(mount.propertyNames()).isSubsetOf("name", "mountPath", "readOnly");
      String at = mount.path("mountPath").asString();
      Path own = Files.createDirectories(folder.resolve(mount.path("name").asString()));
      mounts.put(at, given.getOrDefault(at, own));
    }
    for (Path volume : mounts.values()) {
      Outcome.ofScript("chgrp %s '%2$s'; chmod 2770 '%2$s'".formatted(group(), volume)).ok();
    }
    mounts.putAll(given);
  }

  String address() {
    return network.address();
  }

  String hostname() {
    return pod.at("/spec/hostname").asString();
  }

  Path log() {
    return folder.resolve("log");
  }

  boolean runs() {
    return process != null && process.isAlive();
  }

  /** Reads the config maps and secrets again, as each start of a container does. */
  void start() throws IOException, InterruptedException {
    Map<String, String> env = new TreeMap<>();
    for (JsonNode source : container.path("envFrom")) {
      boolean isSecret = source.has("secretRef");
      JsonNode reference = source.path(isSecret ? "secretRef" : "configMapRef");
      JsonNode map = object(isSecret ? "secrets" : "configmaps", reference.path("name").asString());
      assertThat(map.has("data") || reference.path("optional").asBoolean(false)).isTrue();
      map.path("data")
          .forEachEntry(
              (name, value) ->
                  env.put(
                      name,
                      isSecret
                          ? new String(
                              Base64.getDecoder().decode(value.asString()), StandardCharsets.UTF_8)
                          : value.asString()));
    }
    for (JsonNode variable : container.path("env")) {
      String value =
          variable.has("value")
              ? variable.path("value").asString()
              : pod.at(
                      "/"
                          + variable
                              .at("/valueFrom/fieldRef/fieldPath")
                              .asString()
                              .replace('.', '/'))
                  .asString();
      for (Map.Entry<String, String> earlier : env.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      env.put(variable.path("name").asString(), value);
    }
    JsonNode security = pod.at("/spec/securityContext");
    String user = security.path("runAsUser") + ":" + security.path("runAsGroup");
    enter =
        containers.command(network, new Containers.View(hostname(), user, mounts, env), List.of());
    process = Outcome.start(inside(container.path("command")), log());
  }

  /** A line for a shell, which runs its further arguments in the container. */
  String execLine() {
    return enter.stream()
        .map(word -> "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }

  private List<String> inside(JsonNode command) {
    return Stream.concat(enter.stream(), command.valueStream().map(JsonNode::asString)).toList();
  }

  /** Writes a changed secret as the kubelet does: to a new folder, to which one link then leads. */
  void mountSecret() throws IOException, InterruptedException {
    for (JsonNode volume : pod.at("/spec/volumes")) {
      Map<String, String> files = new TreeMap<>();
      for (JsonNode source : volume.findValues("secret")) {
        files.putAll(filesOf(source));
      }
      if (!files.isEmpty()
          && !files.equals(mountedSecrets.put(volume.path("name").asString(), files))) {
        mount(volume, files);
      }
    }
  }

  /** By their paths, in Base64. A projected volume names its secrets in another field. */
  private Map<String, String> filesOf(JsonNode source) throws IOException, InterruptedException {
    String name = source.path(source.has("name") ? "name" : "secretName").asString();
    JsonNode data = object("secrets", name).path("data");
    Map<String, String> files = new TreeMap<>();
    if (!source.has("items")) {
      data.forEachEntry((key, value) -> files.put(key, value.asString()));
    }
    for (JsonNode item : source.path("items")) {
      JsonNode value = data.path(item.path("key").asString());
      if (!value.isMissingNode()) {
        files.put(item.path("path").asString(), value.asString());
      }
    }
    return files;
  }

  private void mount(JsonNode volume, Map<String, String> files)
      throws IOException, InterruptedException {
    Path top = folder.resolve(volume.path("name").asString());
    Path version = Files.createTempDirectory(top, "..");
    for (Map.Entry<String, String> each : files.entrySet()) {
      Path file = version.resolve(each.getKey());
      Files.createDirectories(file.getParent());
      Files.write(file, Base64.getDecoder().decode(each.getValue()));
    }
    Outcome.ofScript(
            "cd '%s'; chgrp -R %s .; chmod -R 755 .; find . -type f -exec chmod %o {} +"
                .formatted(version, group(), volume.findPath("defaultMode").asInt()))
        .ok();
    Path next = Files.createSymbolicLink(top.resolve("..data_tmp"), version.getFileName());
    Files.move(next, top.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    for (String path : files.keySet()) {
      Path name = Path.of(path).getName(0);
      if (!Files.isSymbolicLink(top.resolve(name))) {
        Files.createSymbolicLink(top.resolve(name), Path.of("..data").resolve(name));
      }
    }
  }

  /** Whether all probes pass. Like the kubelet's, they show no certificate and check none. */
  boolean passesProbes() throws IOException, InterruptedException {
    for (String kind : List.of("readinessProbe", "startupProbe", "livenessProbe")) {
      JsonNode get = container.path(kind).path("httpGet");
      JsonNode port =
          container
              .path("ports")
              .valueStream()
              .filter(each -> each.path("name").equals(get.path("port")))
              .findFirst()
              .orElseThrow();
      String url =
          "%s://%s:%s%s"
              .formatted(
                  get.path("scheme").asString(),
                  address(),
                  port.path("containerPort"),
                  get.path("path").asString());
      List<String> curl = List.of("curl", "-qsfk", "--noproxy", "*", "-m", "5", url);
      if (Outcome.of(containers.bridge().run(curl)).exitCode() != 0) {
        return false;
      }
    }
    return true;
  }

  Outcome preStop() throws IOException, InterruptedException {
    return Outcome.of(inside(container.at("/lifecycle/preStop/exec/command")));
  }

  /** Sends SIGTERM once; whether the process has ended. It must within the pod's grace period. */
  boolean ends() throws InterruptedException {
    if (process == null) {
      return true;
    }
    if (graceEnds == null) {
      graceEnds = Instant.now().plusSeconds(pod.at("/spec/terminationGracePeriodSeconds").asInt());
      process.destroy();
    }
    assertThat(Instant.now()).as(hostname() + " ends").isBefore(graceEnds);
    return process.waitFor(100, TimeUnit.MILLISECONDS);
  }

  boolean isEnding() {
    return graceEnds != null;
  }

  void kill() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
  }

  private String group() {
    return pod.at("/spec/securityContext/fsGroup").toString();
  }

  private JsonNode object(String kind, String name) throws IOException, InterruptedException {
    return api.get(
        "/api/v1/namespaces/%s/%s/%s"
            .formatted(pod.at("/metadata/namespace").asString(), kind, name));
  }
}
