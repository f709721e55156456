package dev.palisade.system.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stands in for a container runtime. Each container has a network namespace on a bridge that leads
 * nowhere else, and a read-only root with this build at the place that it has in the image.
 */
final class Containers {
  static final Path BUILT =
      Path.of(System.getProperty("palisade.home", "../../kvstore/cli/target")).toAbsolutePath();
  static final Path REPOSITORY = BUILT.resolve("../../..").normalize();

  private static final String IMAGE =
      """
      mkdir -p root/usr root/etc root/dev root/proc root/data root/tls root/tmp root/peers root/backup
      for each in bin sbin lib lib64; do
        if [ -L /$each ]; then cp -P /$each root/; elif [ -d /$each ]; then mkdir root/$each; fi
      done
      mkdir -p root/opt/palisade; cd root/opt/palisade; mkdir bin lib options runtime
      cp "$repository/scripts/palisade" bin/
      cp "$repository"/kvstore/cli/src/main/resources/dev/palisade/cli/local/*.options options/
      for each in options/*; do echo -XX:TieredStopAtLevel=1 >>$each; done
      cp "$repository"/kvstore/cli/src/main/resources/dev/palisade/cli/local/*.sh options/
      chmod -R a+rX ../..
      echo 'hosts: files' >../../../nsswitch.conf
      """;

  private static final String ROOT =
      """
      mount --bind root root
      for each in usr etc dev proc bin sbin lib lib64; do
        if [ -d root/$each ] && [ ! -L root/$each ]; then mount --rbind /$each root/$each; fi
      done
      mount --bind nsswitch.conf root/etc/nsswitch.conf
      mount --bind -o ro "$built/lib" root/opt/palisade/lib
      mount --bind -o ro "$jdk" root/opt/palisade/runtime
      mount -o remount,bind,ro root
      """;

  /**
   * What a container sees.
   *
   * @param user as USER:GROUP
   * @param mounts files and folders of this machine, by their path in the container
   */
  record View(String hostname, String user, Map<String, Path> mounts, Map<String, String> env) {}

  /** A network namespace, and its address on the bridge. */
  record Network(String name, String address) {
    List<String> run(List<String> command) {
      List<String> all = new ArrayList<>(List.of("ip", "netns", "exec", name));
      all.addAll(command);
      return all;
    }
  }

  private final Path folder;
  private final Network bridge;
  private final List<Network> networks = new ArrayList<>();

  /** Skips the test where this process cannot make namespaces. */
  Containers(Path folder) throws IOException, InterruptedException {
    Outcome.assumeInstalled("ip", "unshare", "setpriv", "chroot", "curl");
    this.folder = Files.createDirectories(folder);
    Outcome.ofScript(variables() + IMAGE).ok();
    bridge = new Network("palisade-deploy-" + ProcessHandle.current().pid(), "198.19.0.254");
    Outcome made =
        Outcome.ofScript(
            "unshare --mount --net ip link add br0 type bridge; ip netns add " + bridge.name());
    assumeTrue(made.exitCode() == 0, "cannot make network namespaces: " + made.text());
    networks.add(bridge);
    Outcome.ofScript(
            """
            ip -n %1$s link add br0 up type bridge
            ip -n %1$s addr add %2$s/24 dev br0
            """
                .formatted(bridge.name(), bridge.address()))
        .ok();
  }

  /** The machine's own place on the bridge. */
  Network bridge() {
    return bridge;
  }

  /** A namespace with an address that no other has had. */
  synchronized Network network() throws IOException, InterruptedException {
    int number = networks.size();
    Network network = new Network(bridge.name() + "-" + number, "198.19.0." + number);
    networks.add(network);
    Outcome.ofScript(
            """
            ip netns add %2$s
            ip -n %1$s link add veth%4$d type veth peer name eth0 netns %2$s
            ip -n %1$s link set veth%4$d master br0 up
            ip -n %2$s addr add %3$s/24 dev eth0
            ip -n %2$s link set lo up
            ip -n %2$s link set eth0 up
            """
                .formatted(bridge.name(), network.name(), network.address(), number))
        .ok();
    return network;
  }

  /** The command line that runs a command in a container. */
  List<String> command(Network network, View view, List<String> command) {
    StringBuilder script = new StringBuilder(variables() + ROOT);
    view.mounts()
        .forEach((at, from) -> script.append("mount --bind '%s' root%s\n".formatted(from, at)));
    script.append("echo %s >/proc/sys/kernel/hostname\n".formatted(view.hostname()));
    script.append(
        "exec setpriv --no-new-privs chroot --userspec=%s root env -i \"$@\""
            .formatted(view.user()));
    List<String> all =
        new ArrayList<>(List.of("unshare", "--mount", "--uts", "sh", "-ec", script + "\n", "sh"));
    Map<String, String> env =
        new TreeMap<>(Map.of("PATH", "/opt/palisade/bin:/bin", "LC_ALL", "C.UTF-8"));
    env.put("HOSTNAME", view.hostname());
    env.putAll(view.env());
    env.forEach((name, value) -> all.add(name + "=" + value));
    all.addAll(command);
    return network.run(all);
  }

  private String variables() {
    return "cd '%s'; repository='%s'; built='%s'; jdk='%s'\n"
        .formatted(folder, REPOSITORY, BUILT, System.getProperty("java.home"));
  }

  /** The first lines of a script that calls {@code palisade} on this machine, in a folder. */
  static String shellIn(Path folder) {
    return """
    cd '%s'
    export PATH='%s':"$PATH" PALISADE_BUILD=never PALISADE_JAVA='%s'
    """
        .formatted(folder, REPOSITORY.resolve("scripts"), System.getProperty("java.home"));
  }

  /** Removes the namespaces. */
  synchronized void remove() throws IOException, InterruptedException {
    for (Network network : networks.reversed()) {
      Outcome.of(List.of("ip", "netns", "del", network.name()));
    }
  }
}
