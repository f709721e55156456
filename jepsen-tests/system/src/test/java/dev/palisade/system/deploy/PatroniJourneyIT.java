package dev.palisade.system.deploy;

import static dev.palisade.system.deploy.Machine.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A store with passwords, started by variables alone, moves to Palisade and back below Patroni. */
@Tag("slow")
@Timeout(1_200)
@ResourceLock("the network of the containers")
class PatroniJourneyIT {
  private static final String MEMBER =
      """
   export ETCD_NAME=%1$s ETCD_DATA_DIR="$PWD/%2$s"
   export ETCD_LISTEN_CLIENT_URLS=%3$s ETCD_ADVERTISE_CLIENT_URLS=%3$s
   export ETCD_LISTEN_PEER_URLS=%4$s ETCD_INITIAL_ADVERTISE_PEER_URLS=%4$s
   export %5$s
   exec $etcd
   """;

  private static final String PATRONI =
      """
   name: %1$s
   scope: shop
   restapi:
     listen: 0.0.0.0:800%2$d
     connect_address: %5$s:800%2$d
   etcd3:
     hosts: %3$s
     use_proxies: true
     username: patroni
     password: elephant
   bootstrap:
     dcs:
       loop_wait: 2
     initdb: [no-sync]
   watchdog:
     mode: "off"
   postgresql:
     data_dir: %4$s/%1$s
     listen: 0.0.0.0:543%2$d
     connect_address: %5$s:543%2$d
     pg_hba: [host all all all trust, host replication all all trust]
     parameters:
       unix_socket_directories: ""
     authentication:
       superuser: {username: postgres}
       replication: {username: copier}
   """;

  @Test
  void postgresNeitherRestartsNorFailsOver(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    Outcome.assumeInstalled(
        "patroni", "patronictl", "pg_ctl", "pg_controldata", "pg_basebackup", "pg_isready", "psql");
    InstalledStore store = new InstalledStore(folder, "http");
    try {
      travel(store, store.desk());
    } finally {
      store.remove();
    }
  }

  private static void travel(InstalledStore store, Machine desk) throws Exception {
    List<Machine> first = List.of(store.newMachine(), store.newMachine(), store.newMachine());
    for (Machine each : first) {
      install(store, each, "ETCD_INITIAL_CLUSTER=" + store.initialCluster(first));
    }
    store.awaitHealth();
    addUsers(store);
    startPatroni(store, 1, "primary");
    startPatroni(store, 2, "replica");
    List<String> servers = servers(desk);
    SteadyWriter writer =
        new SteadyWriter(
            desk,
            store.etcdctl() + "put /writes/$name x -w fields | sed -n 's/^\"Revision\" : //p'");
    writer.awaitProgress();

    move(store, writer, store::moveToPalisade);
    assertPatroniWorks(store, "5MB");

    replace(store, first.get(1));
    assertThat(store.voters()).containsExactly("m1", "m3", "m4");
    store.withoutTheLeader(writer::awaitProgress);
    assertPatroniWorks(store, "6MB");
    store.ask("user add late:comer");
    store.ask("user grant-role late root");
    store.logInWith("--user late:comer");

    move(store, writer, store::moveBack);
    assertPatroniWorks(store, "7MB");

    Map<String, Long> acknowledged = writer.finish();
    assertThat(store.revisionsBelow("/writes/")).containsAllEntriesOf(acknowledged);
    assertThat(servers(desk)).isEqualTo(servers);
    System.out.println("writes paused for " + writer.pausesInSeconds() + " seconds");
  }

  private interface Move {
    void run() throws Exception;
  }

  private static void move(InstalledStore store, SteadyWriter writer, Move move) throws Exception {
    store.desk().run("patronictl -c pg1.yaml pause --wait").ok();
    store.stopOne();
    writer.awaitProgress();
    move.run();
    writer.awaitProgress();
    store.desk().run("patronictl -c pg1.yaml resume --wait").ok();
  }

  private static void install(InstalledStore store, Machine machine, String variables)
      throws IOException {
    store.install(
        machine,
        MEMBER.formatted(
            machine.name(),
            InstalledStore.DATA,
            store.clientUrl(machine),
            store.peerUrl(machine),
            variables));
  }

  private static void addUsers(InstalledStore store) throws Exception {
    for (String words :
        List.of(
            "user add root:secret",
            "user grant-role root root",
            "role add database",
            "role grant-permission database readwrite /service/ --prefix",
            "user add patroni:elephant",
            "user grant-role patroni database",
            "auth enable")) {
      store.desk().run(store.etcdctl() + words).ok();
    }
    store.logInWith("--user root:secret");
  }

  /** The new member starts from the variables that etcdctl prints. */
  private static void replace(InstalledStore store, Machine old) throws Exception {
    Machine next = store.newMachine();
    String said =
        store.desk().run(store.etcdctl() + "member add m4 --peer-urls " + store.peerUrl(next)).ok();
    install(
        store,
        next,
        said.lines().filter(line -> line.startsWith("ETCD_")).collect(Collectors.joining(" ")));
    store.awaitHealth();
    patiently().until(() -> store.voters().contains("m4"));
    store
        .desk()
        .run(
            "%1$s member remove $(%1$s member list | grep ', %2$s,' | cut -d, -f1)"
                .formatted(store.etcdctl(), old.name()))
        .ok();
    store.forget(old);
  }

  /** PostgreSQL refuses to run as root. */
  private static void startPatroni(InstalledStore store, int number, String role) throws Exception {
    Machine desk = store.desk();
    String name = "pg" + number;
    desk.write(
        name + ".yaml",
        PATRONI.formatted(
            name, number, store.endpoints().replace("http://", ""), desk.folder(), desk.address()));
    desk.run("chmod a+rx ..; chown nobody . *.yaml").ok();
    desk.start(
        name + ".log",
        "exec setpriv --reuid $(id -u nobody) --regid $(id -g nobody) --clear-groups patroni "
            + name
            + ".yaml");
    patiently().untilAsserted(() -> desk.run("curl -fsS 127.0.0.1:800" + number + "/" + role).ok());
  }

  /** A setting travels through the store to both servers, and the store is still protected. */
  private static void assertPatroniWorks(InstalledStore store, String memory) throws Exception {
    Machine desk = store.desk();
    desk.run("patronictl -c pg1.yaml edit-config --quiet --force -p work_mem=" + memory).ok();
    patiently().untilAsserted(() -> assertThat(onBoth(desk, "show work_mem")).containsOnly(memory));
    desk.run("curl -fsS 127.0.0.1:8001/leader").ok();
    String read = "etcdctl --dial-timeout 30s --endpoints " + store.endpoints() + " get /writes/w1";
    assertThat(desk.run(read).text()).contains("user name is empty");
    assertThat(desk.run(read + " --user patroni:elephant").text()).contains("permission denied");
  }

  private static List<String> servers(Machine desk) throws Exception {
    return onBoth(desk, "select pg_postmaster_start_time(), pg_is_in_recovery()");
  }

  private static List<String> onBoth(Machine desk, String query) throws Exception {
    return desk.run(
            "for port in 5431 5432; do psql -At -h 127.0.0.1 -p $port -U postgres -c '%s'; done"
                .formatted(query))
        .ok()
        .lines()
        .toList();
  }
}
