package dev.palisade.system.deploy;

import static dev.palisade.system.deploy.Machine.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Members that an installer starts, as etcd or as Palisade, and the manual's steps between the two.
 */
final class InstalledStore {
  /** In each machine's folder. */
  static final String DATA = "var/lib/etcd";

  private final Containers containers;
  private final Path folder;
  private final String scheme;
  private final Machine desk;
  private final List<Machine> machines = new ArrayList<>();
  private final Map<Machine, String> members = new LinkedHashMap<>();
  private final Map<Machine, Process> running = new HashMap<>();
  private String program = "etcd";
  private String login = "";

  /** Skips the test without namespaces, or without etcd 3.5 or later. */
  InstalledStore(Path folder, String scheme) throws Exception {
    Outcome.assumeInstalled("etcd", "etcdctl", "etcdutl");
    this.folder = folder;
    this.scheme = scheme;
    containers = new Containers(folder.resolve("containers"));
    desk = new Machine(containers.bridge(), folder.resolve("desk"));
    machines.add(desk);
    desk.run("ip link set lo up").ok();
  }

  /** Where the operator and the clients are. */
  Machine desk() {
    return desk;
  }

  Machine newMachine() throws Exception {
    machines.add(new Machine(containers.network(), folder.resolve("m" + machines.size())));
    return machines.getLast();
  }

  /** Sets the flags with which etcdctl gets in. */
  void logInWith(String flags) {
    login = flags;
  }

  /** Starts a member, now and after each move, by a script that executes {@code $etcd}. */
  void install(Machine machine, String script) throws IOException {
    members.put(machine, script);
    start(machine);
  }

  /** Waits until a removed member has ended by itself. */
  void forget(Machine machine) {
    members.remove(machine);
    Process process = running.remove(machine);
    patiently().until(() -> !process.isAlive());
    awaitHealth();
  }

  String clientUrl(Machine machine) {
    return scheme + "://" + machine.address() + ":2379";
  }

  String peerUrl(Machine machine) {
    return scheme + "://" + machine.address() + ":2380";
  }

  String initialCluster(Collection<Machine> all) {
    return all.stream()
        .map(each -> each.name() + "=" + peerUrl(each))
        .collect(Collectors.joining(","));
  }

  String endpoints() {
    return members.keySet().stream().map(this::clientUrl).collect(Collectors.joining(","));
  }

  /** The beginning of a command line. */
  String etcdctl() {
    return "etcdctl --endpoints %s %s ".formatted(endpoints(), login);
  }

  JsonNode ask(String words) throws Exception {
    return JsonMapper.shared()
        .readTree(
            desk.run(
                    etcdctl()
                        + "--dial-timeout 30s --command-timeout 30s -w json "
                        + words
                        + " 2>errors || { cat errors; false; }")
                .ok());
  }

  long revision() throws Exception {
    return ask("get none").at("/header/revision").asLong();
  }

  /** The revision of each key's last change, by the rest of the key. */
  Map<String, Long> revisionsBelow(String prefix) throws Exception {
    return ask("get --keys-only --prefix " + prefix)
        .path("kvs")
        .valueStream()
        .collect(
            Collectors.toMap(
                pair ->
                    new String(pair.get("key").binaryValue(), StandardCharsets.UTF_8)
                        .substring(prefix.length()),
                pair -> pair.get("mod_revision").asLong()));
  }

  List<String> voters() throws Exception {
    return ask("member list")
        .get("members")
        .valueStream()
        .filter(each -> !each.path("isLearner").asBoolean(false))
        .map(each -> each.path("name").asString(""))
        .sorted()
        .toList();
  }

  void awaitHealth() {
    patiently()
        .failFast(
            "a member has ended; see store.log below " + folder,
            () -> !running.values().stream().allMatch(Process::isAlive))
        .untilAsserted(() -> desk.run(etcdctl() + "endpoint health").ok());
  }

  /** Kills the leader, and starts it again after this. */
  void withoutTheLeader(Runnable meanwhile) throws Exception {
    Machine leader = leader();
    running.remove(leader).destroyForcibly().waitFor();
    meanwhile.run();
    start(leader);
    awaitHealth();
  }

  /** Stops the first member, so that it lags behind the others. */
  void stopOne() throws InterruptedException {
    Process first = running.remove(members.keySet().iterator().next());
    first.destroy();
    first.waitFor();
  }

  void moveToPalisade() throws Exception {
    stopAll();
    startAll("palisade etcd");
  }

  void moveBack() throws Exception {
    stopAll();
    Path snapshot = saveForEtcd();
    for (Machine each : members.keySet()) {
      each.run(
              """
     mv %1$s %1$s.palisade
     etcdutl snapshot restore '%2$s' --data-dir %1$s --name %3$s \
       --initial-advertise-peer-urls %4$s --initial-cluster %5$s
     """
                  .formatted(
                      DATA, snapshot, each.name(), peerUrl(each), initialCluster(members.keySet())))
          .ok();
    }
    startAll("etcd");
  }

  void remove() throws Exception {
    for (Machine each : machines) {
      each.switchOff();
    }
    containers.remove();
  }

  /** Asks the member that lags first, which must refuse. */
  private Path saveForEtcd() throws Exception {
    List<String> positions = new ArrayList<>();
    for (Machine each : members.keySet()) {
      positions.add(each.run("palisade snapshot position --data " + DATA).ok().strip());
    }
    List<String> refusals = new ArrayList<>();
    for (Machine each : members.keySet()) {
      Outcome saved =
          each.run(
              "palisade snapshot to-etcd back.db --data %s --positions %s"
                  .formatted(DATA, String.join(",", positions)));
      if (saved.exitCode() == 0) {
        assertThat(refusals).isNotEmpty();
        return each.folder().resolve("back.db");
      }
      refusals.add(saved.text());
    }
    throw new AssertionError("every member refused: " + refusals);
  }

  private Machine leader() throws Exception {
    String url =
        ask("endpoint status")
            .valueStream()
            .filter(each -> each.at("/Status/leader").equals(each.at("/Status/header/member_id")))
            .findFirst()
            .orElseThrow()
            .get("Endpoint")
            .asString();
    return members.keySet().stream()
        .filter(each -> clientUrl(each).equals(url))
        .findFirst()
        .orElseThrow();
  }

  private void stopAll() throws InterruptedException {
    running.values().forEach(Process::destroy);
    for (Process each : running.values()) {
      each.waitFor();
    }
  }

  private void startAll(String other) throws IOException {
    program = other;
    for (Machine each : members.keySet()) {
      start(each);
    }
    awaitHealth();
  }

  private void start(Machine machine) throws IOException {
    running.put(
        machine, machine.start("store.log", "etcd='" + program + "'\n" + members.get(machine)));
  }
}
