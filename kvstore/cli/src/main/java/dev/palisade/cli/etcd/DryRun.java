package dev.palisade.cli.etcd;

import dev.palisade.cli.base.Reasons;
import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.server.Exposure;
import dev.palisade.kv.server.bootstrap.ForcedCluster;
import dev.palisade.kv.server.bootstrap.InitialCluster;
import dev.palisade.kv.server.bootstrap.LostParts;
import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.NodeTls;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.memory.ProcessMemory;
import dev.palisade.kv.server.takeover.Preflight;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.sockets.UnixPort;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names everything that would stop a start. It writes no file and opens no port, so it can run
 * beside etcd.
 */
public final class DryRun {
  /** Stands for a member whose URLs are invalid, so that the other checks still run. */
  private static final String ANY_MEMBER = "1=,http://localhost:2380,http://localhost:2379";

  private final Translation flags;
  private final Findings findings;
  private final List<String> warnings;

  public DryRun(Translation flags) {
    this.flags = flags;
    findings = flags.findings();
    warnings = new ArrayList<>(flags.warnings());
  }

  /** Prints the settings, or fails with all findings. It prints the warnings in both cases. */
  public void run(PrintStream out, PrintStream err) {
    Optional<InitialCluster> initial = findings.attempt(flags::initialCluster);
    Map<String, String> ids =
        Map.of(
            ConfigKey.CLUSTER_ID.key(),
            "1",
            ConfigKey.NODE_ID.key(),
            "1",
            ConfigKey.MEMBERS.key(),
            findings.attempt(this::ownMember).orElse(ANY_MEMBER));
    ServerConfig config = flags.validPart(ids, ProcessMemory.ofThisJvm()).orElse(null);
    boolean hasClientFiles = canRead(SecurityFlags.OF_CLIENTS);
    boolean hasPeerFiles =
        (config == null || config.security().hasPeerTls()) && canRead(SecurityFlags.OF_PEERS);
    if (config != null) {
      checkCertificates(config, hasClientFiles, hasPeerFiles);
      findings.check(() -> Exposure.check(config));
      checkSockets(config.listen());
      initial.ifPresent(cluster -> checkFolder(config, cluster));
      findings.check(
          () ->
              new Preflight(config.storage(), flags.walFolder(), findings::add).run(warnings::add));
      warnings.addAll(config.warnings());
      warnings.addAll(config.memory().warnings());
    }
    initial.filter(_ -> findings.isEmpty()).ifPresent(cluster -> printSettings(cluster, out));
    if (config != null && findings.isEmpty()) {
      out.printf("# the data folder holds %s%n", contentOf(config.data()));
    }
    flags.ignored().forEach(each -> err.println("ignoring " + each));
    warnings.stream().distinct().forEach(each -> err.println("warning: " + each));
    findings.requireNone(err);
  }

  /** Without this, a mistyped folder would look like a passed check. */
  private static String contentOf(Path data) {
    if (new DataFolder(data).hasNode()) {
      return "a node of Palisade";
    }
    return Files.exists(data.resolve("member"))
        ? "etcd's data, which a start takes over"
        : "no data that this user can read";
  }

  /** Certificates are checked against the member's own hosts. */
  private String ownMember() {
    InitialCluster initial = flags.initialCluster();
    return MemberEndpoints.format(
        List.of(new MemberEndpoints(new NodeId(1), initial.ownAt(initial.advertisedPeerUrls()))));
  }

  private void checkFolder(ServerConfig config, InitialCluster initial) {
    EtcdFolder folder = new EtcdFolder(config.data(), flags.walFolder());
    findings.check(() -> LostParts.requireNone(folder, initial));
    if (initial.forcesNew()) {
      findings.attempt(new ForcedCluster(initial, folder)::preview).ifPresent(warnings::add);
    }
    if (Stream.of(
            config.data().resolve("member"),
            config.folder().log(),
            config.data().resolve("bootstrap/identity"))
        .allMatch(Files::notExists)) {
      findings.check(initial::requireFitForEmptyFolder);
    }
  }

  /**
   * A unit may create an address or a folder just before the start, so their lack is only a
   * warning.
   */
  private void checkSockets(ServerConfig.Listen listen) {
    for (SocketAddress socket : listen.sockets()) {
      if (socket instanceof InetSocketAddress tcp && !OwnAddresses.contain(tcp.getHostString())) {
        warnings.add(
            "the start fails unless %s becomes an address of this machine"
                .formatted(tcp.getHostString()));
      } else if (socket instanceof UnixDomainSocketAddress unix) {
        findings.check(() -> UnixPort.requireNoOtherFile(unix.getPath()));
        if (unix.getPath().getParent() instanceof Path parent && !Files.isWritable(parent)) {
          warnings.add(
              "the start fails unless it can create the socket %s; check its folder"
                  .formatted(unix));
        }
      }
    }
  }

  private boolean canRead(List<String> settings) {
    boolean canReadAll = true;
    for (String name : settings) {
      String file = flags.settings().get(name);
      // Only the loaded settings know the home folder.
      if (file != null && name.endsWith("-file") && !file.startsWith("~")) {
        canReadAll &= findings.check(() -> read(name, Path.of(file.strip())));
      }
    }
    return canReadAll;
  }

  private static void read(String setting, Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      var _ = in.read();
    } catch (IOException e) {
      throw Reasons.whileTrying("cannot read %s %s".formatted(setting, file), e);
    }
  }

  private void checkCertificates(
      ServerConfig config, boolean hasClientFiles, boolean hasPeerFiles) {
    if (hasClientFiles) {
      findings.check(() -> judge(NodeTls.forClients(config)));
    }
    if (hasPeerFiles) {
      findings.check(() -> judge(NodeTls.forPeers(config)));
    }
  }

  private void judge(@Nullable Tls tls) {
    if (tls != null) {
      try (tls) {
        tls.problem(Instant.now()).ifPresent(warnings::add);
      }
    }
  }

  private void printSettings(InitialCluster initial, PrintStream out) {
    out.printf(
        "# member '%s' at %s; with an empty folder it %s %s%n",
        initial.name(),
        String.join(",", initial.advertisedPeerUrls()),
        initial.isExisting() ? "joins" : "founds",
        initial.initialCluster());
    flags.settings().forEach((name, value) -> out.println(name + "=" + value));
    out.flush();
  }
}
