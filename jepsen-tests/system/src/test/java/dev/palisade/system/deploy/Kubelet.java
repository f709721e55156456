package dev.palisade.system.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/**
 * Stands in for the scheduler, the kubelet, the storage driver and the DNS of one namespace. A
 * container that has ended stays down until the test restarts it.
 */
final class Kubelet {
  private final ControlPlane api;
  private final Containers containers;
  private final String namespace;
  private final Path folder;
  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

  /** By host name, which only one pod at a time has here. */
  private final Map<String, Pod> running = new ConcurrentHashMap<>();

  private final Map<String, Pod> byName = new HashMap<>();
  private final Set<String> ready = new HashSet<>();
  private final Set<String> withoutMachine = ConcurrentHashMap.newKeySet();
  private final Map<Path, String> written = new HashMap<>();
  private final List<Outcome> preStops = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  Kubelet(ControlPlane api, Containers containers, String namespace, Path folder)
      throws IOException {
    this.api = api;
    this.containers = containers;
    this.namespace = namespace;
    this.folder = Files.createDirectories(folder);
  }

  void start() {
    var _ = loop.scheduleWithFixedDelay(this::syncOrRecord, 0, 700, TimeUnit.MILLISECONDS);
  }

  /** The names that a pod in another namespace can resolve, as a file of hosts. */
  Path foreignHosts() {
    return folder.resolve("foreign-hosts");
  }

  /**
   * Has a script for each host name, which runs its arguments in that pod, and the path of its log.
   */
  Path folder() {
    return folder;
  }

  Map<String, Pod> running() {
    return running;
  }

  /** New pods with these names stay pending. */
  Set<String> withoutMachine() {
    return withoutMachine;
  }

  List<Outcome> preStops() {
    return preStops;
  }

  List<Throwable> failures() {
    return failures;
  }

  private void syncOrRecord() {
    try {
      publishNames();
      for (JsonNode pod : api.get(path("pods")).path("items")) {
        sync(pod);
      }
    } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
      failures.add(e);
    }
  }

  private void sync(JsonNode spec) throws IOException, InterruptedException {
    String name = spec.at("/metadata/name").asString();
    String path = path("pods/" + name);
    Pod pod = byName.get(name);
    if (spec.path("metadata").has("deletionTimestamp")) {
      if (pod != null) {
        if (pod.runs() && !pod.isEnding() && spec.findValue("preStop") != null) {
          preStops.add(pod.preStop());
        }
        if (!pod.ends()) {
          return;
        }
        byName.remove(name);
        ready.remove(name);
        running.remove(pod.hostname());
      }
      api.change("DELETE", path + "?gracePeriodSeconds=0", "");
    } else if (pod == null) {
      if (!withoutMachine.contains(name)) {
        schedule(name, spec);
      }
    } else {
      pod.mountSecret();
      if (pod.runs() && !ready.contains(name) && pod.passesProbes()) {
        ready.add(name);
        api.change(
            "PATCH",
            path + "/status",
            "{\"status\":{\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\"}]}}");
      }
    }
  }

  /** A pod waits until its claim exists, and until the last pod with its name is gone. */
  private void schedule(String name, JsonNode spec) throws IOException, InterruptedException {
    Map<String, Path> volumes = new HashMap<>(Map.of("/etc/hosts", folder.resolve("hosts")));
    for (JsonNode volume : spec.at("/spec/volumes").findParents("persistentVolumeClaim")) {
      JsonNode claim =
          api.get(path("persistentvolumeclaims/" + volume.findValue("claimName").asString()))
              .path("metadata");
      if (!claim.has("uid") || claim.has("deletionTimestamp")) {
        return;
      }
      volumes.put(
          "/" + volume.path("name").asString(),
          Files.createDirectories(folder.resolve(claim.path("uid").asString())));
    }
    if (running.containsKey(spec.at("/spec/hostname").asString())) {
      return;
    }
    api.change(
        "POST",
        path("pods/" + name + "/binding"),
        "{\"metadata\":{\"name\":\"%s\"},\"target\":{\"name\":\"machine\"}}".formatted(name));
    Pod pod =
        new Pod(
            api, containers, spec, folder.resolve(spec.at("/metadata/uid").asString()), volumes);
    byName.put(name, pod);
    api.change(
        "PATCH",
        path("pods/" + name + "/status"),
        "{\"status\":{\"phase\":\"Running\",\"podIP\":\"%1$s\",\"podIPs\":[{\"ip\":\"%1$s\"}]}}"
            .formatted(pod.address()));
    pod.mountSecret();
    pod.start();
    Files.writeString(folder.resolve(pod.hostname()), "exec " + pod.execLine() + " \"$@\"\n");
    Files.writeString(folder.resolve(pod.hostname() + ".log"), pod.log().toString());
    running.put(pod.hostname(), pod);
  }

  /** Names what the real controller has published. Short names work only within the namespace. */
  private void publishNames() throws IOException, InterruptedException {
    StringBuilder full = new StringBuilder("127.0.0.1 localhost\n");
    StringBuilder local = new StringBuilder();
    String slices = "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices";
    for (JsonNode slice : api.get(slices).path("items")) {
      String service = slice.at("/metadata/labels/kubernetes.io~1service-name").asString();
      for (JsonNode endpoint : slice.path("endpoints")) {
        if (endpoint.has("hostname") && endpoint.at("/conditions/ready").asBoolean()) {
          String line =
              "%s %s.%s"
                  .formatted(
                      endpoint.at("/addresses/0").asString(),
                      endpoint.path("hostname").asString(),
                      service);
          local.append(line).append('\n');
          full.append("%s.%s.svc\n".formatted(line, namespace));
        }
      }
    }
    overwrite(foreignHosts(), full.toString());
    overwrite(folder.resolve("hosts"), full.toString() + local);
  }

  /** In place and at a fixed length, because running containers have the file mounted. */
  private void overwrite(Path file, String text) throws IOException {
    if (!text.equals(written.put(file, text))) {
      Files.writeString(
          file,
          text + "\n".repeat(2_000 - text.length()),
          StandardOpenOption.CREATE,
          StandardOpenOption.WRITE);
    }
  }

  private String path(String rest) {
    return "/api/v1/namespaces/" + namespace + "/" + rest;
  }

  void stop() throws InterruptedException {
    loop.close();
    for (Pod pod : byName.values()) {
      pod.kill();
    }
  }
}
