package dev.palisade.system.deploy;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.system.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real kube-apiserver keeps its objects in a default cluster, through all three etcd ports. */
@Tag("slow")
@Timeout(600)
class KubernetesOnPalisadeIT {
  private static final String MAPS = "/api/v1/namespaces/kube-public/configmaps";
  private static final String OURS = MAPS + "?labelSelector=ours";
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir private Path folder = Path.of("");

  @Test
  void objectsAreStoredListedAndWatchedAcrossAChangeOfLeader() throws Exception {
    ControlPlane api = ControlPlane.withoutEtcd(folder);
    try (ProcessCluster store = ProcessCluster.create(3)) {
      store.start();
      List<String> endpoints = store.etcdEndpoints();
      api.startTheApiServer(endpoints.stream().map("http://"::concat).collect(joining(",")));
      await().atMost(PATIENCE).until(() -> create(api, "a", 1) == 201);
      String afterA = api.get(MAPS + "/a").at("/metadata/resourceVersion").asString();

      assertThat(create(api, "a", 1)).as("a second creation").isEqualTo(409);
      assertThat(create(api, "b", 1_048_575)).as("the largest config map").isEqualTo(201);
      assertThat(create(api, "c", 1)).isEqualTo(201);
      assertThat(namesInPagesOfTwo(api)).containsExactly("a", "b", "c");
      assertConsistentListsComeFromTheCache(api);

      store.cluster().kill(store.awaitLeader());
      await().atMost(PATIENCE).until(() -> List.of(201, 409).contains(create(api, "d", 1)));
      api.change("DELETE", MAPS + "/b", "");

      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () ->
                  assertThat(changesAfter(api, afterA))
                      .containsExactly("ADDED b", "ADDED c", "ADDED d", "DELETED b"));
      String kubectl =
          "cd '%s'; kubectl --kubeconfig kubeconfig --cache-dir cache ".formatted(folder);
      assertThat(Outcome.ofScript(kubectl + "get configmaps -n kube-public -l ours -o name").ok())
          .isEqualTo("configmap/a\nconfigmap/c\nconfigmap/d\n");
      assertThat(Files.readString(folder.resolve("log")))
          .doesNotContain("PrevKv=nil", "code = Unimplemented");
    } finally {
      api.stop();
    }
  }

  @Test
  void watchesOutlastARestartOfAllNodesAndTheCacheShowsTheTruthAfterARollback() throws Exception {
    ControlPlane api = ControlPlane.withoutEtcd(folder);
    try (ProcessCluster store = ProcessCluster.create(3)) {
      List<String> endpoints = store.start().etcdEndpoints();
      api.startTheApiServer(endpoints.stream().map("http://"::concat).collect(joining(",")));
      await().atMost(PATIENCE).until(() -> create(api, "a", 1) == 201);
      String afterA = api.get(MAPS + "/a").at("/metadata/resourceVersion").asString();

      store.cluster().killAll();
      for (int node = 1; node <= 3; node++) {
        store.copyFolder(node);
      }
      store.start();
      await().atMost(PATIENCE).until(() -> List.of(201, 409).contains(create(api, "lost", 1)));

      // A cache that had listed again would refuse this version as too old.
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(changesAfter(api, afterA)).containsExactly("ADDED lost"));
      assertThat(cachedNames(api)).containsExactly("a", "lost");

      store.cluster().killAll();
      for (int node = 1; node <= 3; node++) {
        store.putBackCopy(node);
      }
      store.start();

      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(cachedNames(api)).containsExactly("a"));
      await().atMost(PATIENCE).until(() -> List.of(201, 409).contains(create(api, "b", 1)));
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(cachedNames(api)).containsExactly("a", "b"));
    } finally {
      api.stop();
    }
  }

  private static List<String> cachedNames(ControlPlane api) throws Exception {
    List<String> names = new ArrayList<>();
    api.get(OURS + "&resourceVersion=0")
        .path("items")
        .forEach(item -> names.add(item.at("/metadata/name").asString()));
    return names;
  }

  private static int create(ControlPlane api, String name, int bytes) throws Exception {
    String map =
        """
        {"metadata": {"name": "%s", "labels": {"ours": ""}}, "data": {"k": "%s"}}
        """;
    return api.send("POST", MAPS, map.formatted(name, "x".repeat(bytes))).statusCode();
  }

  private static List<String> namesInPagesOfTwo(ControlPlane api) throws Exception {
    List<String> names = new ArrayList<>();
    String next = "";
    do {
      JsonNode page = api.get(OURS + "&limit=2&continue=" + next);
      page.get("items").forEach(item -> names.add(item.at("/metadata/name").asString()));
      next = page.at("/metadata/continue").asString("");
    } while (!next.isEmpty());
    return names;
  }

  /** No secret changes, so their cache reaches the newest revision only by asking for progress. */
  private static void assertConsistentListsComeFromTheCache(ControlPlane api) throws Exception {
    assertThat(api.send("GET", "/api/v1/secrets", "").statusCode()).isEqualTo(200);
    assertThat(api.send("GET", "/metrics", "").body().lines())
        .filteredOn(line -> line.matches("apiserver_watch_cache_consistent_read_total.*secrets.*"))
        .isNotEmpty()
        .allMatch(line -> line.contains("fallback=\"false\""));
  }

  private static List<String> changesAfter(ControlPlane api, String version) throws Exception {
    return api.send("GET", OURS + "&watch=1&timeoutSeconds=1&resourceVersion=" + version, "")
        .body()
        .lines()
        .map(JsonMapper.shared()::readTree)
        .map(e -> e.path("type").asString("") + " " + e.at("/object/metadata/name").asString(""))
        .toList();
  }
}
