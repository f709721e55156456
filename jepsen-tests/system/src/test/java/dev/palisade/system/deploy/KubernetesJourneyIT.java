package dev.palisade.system.deploy;

import static dev.palisade.system.deploy.Machine.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A cluster of kubeadm moves from etcd to Palisade and back, below an API server that keeps
 * running.
 */
@Tag("slow")
@Timeout(1_800)
@Isolated("it bounds a pause in seconds")
class KubernetesJourneyIT {
  private static final int OBJECTS = Integer.getInteger("palisade.objects", 20_000);
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";
  private static final String POST = "-H 'Content-Type: application/json' -d ";
  private static final String VERSION = "{.metadata.name} {.metadata.resourceVersion}{\"\\n\"}";

  @Test
  void noObjectAndNoEventIsLost(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    Outcome.assumeInstalled("kubeadm", "kubectl", "kube-apiserver");
    InstalledStore store = new InstalledStore(folder, "https");
    try {
      travel(store, store.desk());
    } finally {
      store.remove();
    }
  }

  private static void travel(InstalledStore store, Machine desk) throws Exception {
    List<Machine> first = List.of(store.newMachine(), store.newMachine(), store.newMachine());
    Kubeadm kubeadm = new Kubeadm(store, first);
    fill(desk, kubeadm);
    // Without pings: they would end the watch once this test has frozen the API server for 45 s.
    Process watch =
        desk.start(
            "watched",
            "HTTP2_READ_IDLE_TIMEOUT_SECONDS=0 exec "
                + Kubeadm.KUBECTL
                + "get configmaps --watch --chunk-size 0 -o jsonpath='"
                + VERSION
                + "'");
    Map<String, Long> before = stored(store);
    assertThat(before).hasSize(OBJECTS);
    patiently().until(() -> watched(desk).equals(before));
    SteadyWriter writer =
        new SteadyWriter(
            desk,
            kubeadm.curl(MAPS)
                + POST
                + """
    '{"metadata": {"name": "'$name'"}}' -m 5 | sed -n 's/.*"resourceVersion": "\\([0-9]*\\).*/\\1/p'
    """);
    writer.awaitProgress();

    store.stopOne();
    writer.awaitProgress();
    store.moveToPalisade();
    writer.awaitProgress();
    assertThat(stored(store)).containsAllEntriesOf(before);

    kubeadm.join(store.newMachine());
    kubeadm.reset(first.get(1));
    assertThat(store.voters()).containsExactly("m1", "m3", "m4");
    store.withoutTheLeader(writer::awaitProgress);

    store.stopOne();
    writer.awaitProgress();
    moveBackAfterARevisionWithoutEvent(store, kubeadm.apiServer());
    writer.awaitProgress();

    Map<String, Long> acknowledged = writer.finish();
    Map<String, Long> after = stored(store);
    assertThat(after).containsAllEntriesOf(before).containsAllEntriesOf(acknowledged);
    patiently()
        .failFast("the watch has ended", () -> !watch.isAlive())
        .until(() -> watched(desk).equals(after));
    System.out.println("writes paused for " + writer.pausesInSeconds() + " seconds");
    assertThat(writer.pausesInSeconds()).allMatch(seconds -> seconds < 60);
  }

  /** The API server stands still meanwhile, or one of its writes would be the last. */
  private static void moveBackAfterARevisionWithoutEvent(InstalledStore store, Process apiServer)
      throws Exception {
    Outcome.ofScript("kill -STOP " + apiServer.pid()).ok();
    long ofLastWrite = store.revision();
    store.ask("put palisade/fences/last holder");
    long last = store.revision();
    assertThat(last).isGreaterThan(ofLastWrite);
    store.moveBack();
    assertThat(store.revision()).isGreaterThanOrEqualTo(last);
    Outcome.ofScript("kill -CONT " + apiServer.pid()).ok();
  }

  private static void fill(Machine desk, Kubeadm kubeadm) throws Exception {
    desk.write(
        "map.json",
        """
    {"metadata": {"generateName": "map-"}, "data": {"text": "%s"}}
    """
            .formatted("x".repeat(2_000)));
    desk.run(
            kubeadm.curl(MAPS + "?n=[1-" + OBJECTS + "]")
                + POST
                + "@map.json --parallel >/dev/null")
        .ok();
  }

  /** From the store, since the API server would answer from its cache. */
  private static Map<String, Long> stored(InstalledStore store) throws Exception {
    return store.revisionsBelow("/registry/configmaps/default/");
  }

  /** Fails if an object appears twice. */
  private static Map<String, Long> watched(Machine desk) throws IOException {
    return Pattern.compile("(?m)^(\\S+) (\\d+)\n")
        .matcher(desk.read("watched"))
        .results()
        .collect(Collectors.toMap(line -> line.group(1), line -> Long.valueOf(line.group(2))));
  }
}
