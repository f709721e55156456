package dev.palisade.kv.server;

import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.migration.folder.TakeoverException;
import dev.palisade.kv.server.bootstrap.BootstrapException;
import dev.palisade.kv.server.bootstrap.ForcedCluster;
import dev.palisade.kv.server.bootstrap.Founder;
import dev.palisade.kv.server.bootstrap.InitialCluster;
import dev.palisade.kv.server.bootstrap.LostParts;
import dev.palisade.kv.server.bootstrap.NodeFolder;
import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.NodeTls;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.takeover.Preflight;
import dev.palisade.kv.server.takeover.Takeover;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.WalOptions.WhenEmpty;
import dev.palisade.raft.replica.bootstrap.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ids and the members of a node whose settings have only names and addresses. A folder
 * with a node has them. An empty node founds a cluster with its peers, or joins theirs.
 */
public final class Bootstrap {
  private Bootstrap() {}

  /** The settings with placeholders for the ids and the members. */
  public static ServerConfig provisional(Function<Map<String, String>, ServerConfig> settings) {
    MemberProfile nobody =
        new MemberProfile("", List.of("http://localhost:2380"), List.of("http://localhost:2379"));
    return settings.apply(ids(1, new NodeId(1), MemberAddress.of(nobody)));
  }

  /**
   * Waits until the node can start.
   *
   * @param walDir where etcd kept its log; null for within the data folder
   * @param settings adds all other settings to the ids and the members
   * @param onSilence any thread calls it whenever a peer has not answered
   * @return the settings with which to start it
   * @throws NodeFailedException if it must not start; the message says what to do
   * @throws IllegalArgumentException if a flag is invalid
   */
  public static ServerConfig run(
      InitialCluster initial,
      @Nullable Path walDir,
      Function<Map<String, String>, ServerConfig> settings,
      Runnable onSilence)
      throws IOException, InterruptedException {
    ServerConfig config = provisional(settings);
    try (NodeFolder folder = new NodeFolder(config.data())) {
      EtcdFolder etcd = new EtcdFolder(config.data(), walDir);
      ForcedCluster forced = new ForcedCluster(initial, etcd);
      forced.resume();
      folder.tidy();
      LostParts.requireNone(etcd, initial);
      if (initial.forcesNew()) {
        try (var _ = MetricsPort.open(config)) {
          forced.run(folder, config);
        }
      }
      if (!folder.hasNode() && etcd.hasData()) {
        takeOver(etcd, folder, initial, config, onSilence);
      } else if (!folder.hasNode()) {
        beginEmpty(folder, initial, config, onSilence);
      }
      etcd.reserveForNode();
      return settingsIn(folder, initial, config, settings);
    } catch (BootstrapException | TakeoverException e) {
      throw new NodeFailedException(
          "cannot use %s: %s".formatted(config.data(), e.getMessage()), e);
    }
  }

  /**
   * The same for {@code palisade server}, which takes no data of etcd.
   *
   * @param config with names, and placeholders for the ids
   */
  public static ServerConfig byNames(
      ServerConfig config, Function<Map<String, String>, ServerConfig> settings)
      throws IOException, InterruptedException {
    Exposure.check(config);
    InitialCluster initial = InitialCluster.of(config.cluster());
    EtcdFolder etcd = new EtcdFolder(config.data(), null);
    try {
      etcd.requireUsableByNode();
      try (NodeFolder folder = new NodeFolder(config.data())) {
        folder.tidy();
        LostParts.requireNone(etcd, initial);
        if (!folder.hasNode()) {
          beginEmpty(folder, initial, config, () -> {});
        }
        return settingsIn(folder, initial, config, settings);
      }
    } catch (BootstrapException | TakeoverException e) {
      throw new NodeFailedException(
          "cannot use %s: %s".formatted(config.data(), e.getMessage()), e);
    }
  }

  private static void beginEmpty(
      NodeFolder folder, InitialCluster initial, ServerConfig config, Runnable onSilence)
      throws IOException, InterruptedException {
    boolean replacesLost = config.cluster().replacesLost();
    if (replacesLost || config.cluster().lacksIds()) {
      requireFitForAnyId(config, initial.name());
    }
    try (var _ = MetricsPort.openWithAdminAddress(config);
        Founder founder = new Founder(folder, initial, config, false)) {
      founder.port().onSilence(onSilence);
      if (replacesLost) {
        founder.beginOrSucceed(config.backup());
      } else {
        founder.beginEmpty();
      }
    }
  }

  /** Otherwise the node would get an id, and then be unable to use it. */
  private static void requireFitForAnyId(ServerConfig config, String name) throws IOException {
    if (config.storage().whenLogIsEmpty() == WhenEmpty.REFUSE) {
      throw new BootstrapException(
          "it has no log, but expect-log is true; correct data, mount the volume, or leave expect-log out");
    }
    try (Tls tls = NodeTls.forBootstrap(config.security())) {
      if (tls != null
          && tls.namesPeersByUri()
          && tls.member().filter(each -> each.name().equals(name)).isEmpty()) {
        throw new BootstrapException(
            "it is empty, and the certificate for peers lacks the name '%1$s', which peer-identity=uri demands; issue one with 'palisade certs node %1$s HOST'"
                .formatted(name));
      }
    }
  }

  private static ServerConfig settingsIn(
      NodeFolder folder,
      InitialCluster initial,
      ServerConfig config,
      Function<Map<String, String>, ServerConfig> settings)
      throws IOException {
    Identity identity = folder.identity();
    MemberAddress known =
        folder.members().orElse(identity.initial()).addresses().get(identity.self());
    MemberAddress own =
        initial.ownAt(known == null ? initial.advertisedPeerUrls() : peerUrlsOf(known, config));
    return settings.apply(ids(identity.clusterId(), identity.self(), own)).with(identity);
  }

  private static void takeOver(
      EtcdFolder etcd,
      NodeFolder folder,
      InitialCluster initial,
      ServerConfig config,
      Runnable onSilence)
      throws IOException, InterruptedException {
    etcd.requireStopped(); // Otherwise the error would be about its ports.
    // Files that the node cannot read must show while etcd can still start here.
    try (var _ = NodeTls.forClients(config);
        var _ = MetricsPort.open(config)) {
      Preflight.requireFreePorts(config.listen());
      Takeover takeover = new Takeover(etcd, config.memory().storeSizes());
      try (Founder founder = new Founder(folder, takeover.corrected(initial), config, true)) {
        founder.port().onSilence(onSilence);
        takeover.run(founder, config.storage());
      }
    } catch (IOException e) {
      if (etcd.isBarred()) {
        throw new TakeoverException(e + ". " + Takeover.waysFrom(etcd));
      }
      throw e;
    }
  }

  private static List<String> peerUrlsOf(MemberAddress member, ServerConfig config) {
    String scheme = config.security().peerTls().isPresent() ? "https://" : "http://";
    return member.profile() == null ? List.of(scheme + member.peer()) : member.profile().peerUrls();
  }

  private static Map<String, String> ids(long clusterId, NodeId self, MemberAddress own) {
    return Map.of(
        ConfigKey.CLUSTER_ID.key(), Long.toString(clusterId),
        ConfigKey.NODE_ID.key(), Integer.toString(self.value()),
        ConfigKey.MEMBERS.key(), MemberEndpoints.format(List.of(new MemberEndpoints(self, own))),
        ConfigKey.JOIN.key(), "false");
  }
}
