package dev.palisade.cli.etcd;

import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.server.bootstrap.InitialCluster;
import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.server.config.PeerListeners;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.memory.ProcessMemory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings of a node that stands in the place of an etcd with these flags. */
public final class Translation {
  static final String CLIENT_URL = "http://localhost:2379";
  static final String PEER_URL = "http://localhost:2380";
  private static final String NAME = "default";

  private final GivenFlags given;
  private final Path folder;
  private final TranslatedSettings settings;
  private final AdvertisedUrls advertised;

  /**
   * Translates them. {@link #config} reports what is invalid, or cannot be honoured.
   *
   * @param folder relative paths start here
   */
  public Translation(GivenFlags given, Map<String, String> environment, Path folder) {
    this.given = given;
    this.folder = folder;
    settings = new TranslatedSettings(environment);
    for (EtcdFlags.Row row : EtcdFlags.REFUSED) {
      row.flags().forEach(flag -> findings().check(() -> refuse(row, flag)));
    }
    findings().check(this::warnOfV2);
    advertised = AdvertisedUrls.of(given, listedUrls(), OwnAddresses::ofDefaultRoute);
    FlagValue data = data();
    settings.set(ConfigKey.DATA, folder.resolve(data.text()), data);
    List<String> clients = clientPorts();
    List<String> peers = findings().attempt(this::peerPorts).orElse(List.of());
    findings().check(this::initialCluster);
    findings()
        .check(() -> new SecurityFlags(given, settings).translate(hasTls(clients), hasTls(peers)));
    new TuningFlags(given, settings).translate();
    settings.setDefault(ConfigKey.ETCD_SNAPSHOT_FORMAT, "etcd");
    settings.setDefault(ConfigKey.ETCD_PAGES, "all");
    settings.setDefault(ConfigKey.AWAIT_FIRST_LEADER, true);
  }

  /** What the bootstrap needs to find the node's cluster. */
  public InitialCluster initialCluster() {
    boolean isUnlisted =
        isAlone() && advertised.peers().items().stream().allMatch(Translation::isUndialable);
    List<String> own = isUnlisted ? List.of(PEER_URL) : advertised.peers().urls();
    List<String> members =
        listedMembers()
            .filter(_ -> !isUnlisted)
            .orElseGet(() -> own.stream().map(url -> name() + "=" + url).toList());
    return new InitialCluster(
        name(),
        String.join(",", members),
        given.get("initial-cluster-state", "new").oneOf("new", "existing").equals("existing"),
        given.get("initial-cluster-token", "etcd-cluster").text(),
        own,
        advertised.clients().urls(),
        given.get("force-new-cluster", "false").isTrue());
  }

  /** Where etcd kept its log; null for its data folder. */
  public @Nullable Path walFolder() {
    return given.get("wal-dir").map(value -> folder.resolve(value.text())).orElse(null);
  }

  /** All settings, checked, with those that the bootstrap has found. */
  public ServerConfig config(Map<String, String> ids, ProcessMemory memory) {
    Optional<ServerConfig> config = validPart(ids, memory);
    findings().requireNone();
    return config.orElseThrow();
  }

  /** The same without the invalid settings, for further checks. */
  Optional<ServerConfig> validPart(Map<String, String> ids, ProcessMemory memory) {
    return settings.load(ids, memory, findings());
  }

  Findings findings() {
    return given.findings();
  }

  /** The settings that come from the flags, by name. */
  public Map<String, String> settings() {
    return Collections.unmodifiableMap(settings.values());
  }

  /** Each given flag that has no meaning here, with the reason. */
  public List<String> ignored() {
    List<String> lines = new ArrayList<>();
    for (EtcdFlags.Row row : EtcdFlags.IGNORED) {
      for (EtcdFlag flag : row.flags()) {
        given
            .get(flag.name())
            .ifPresent(value -> lines.add(value.source() + ": " + row.plainText()));
      }
    }
    return lines;
  }

  public List<String> warnings() {
    return Stream.concat(given.warnings().stream(), settings.warnings().stream()).toList();
  }

  private String name() {
    return given.get("name", NAME).text();
  }

  private Optional<List<String>> listedMembers() {
    return given
        .get("initial-cluster")
        .filter(value -> !value.text().equals(NAME + "=" + PEER_URL))
        .map(FlagValue::items);
  }

  private List<String> listedUrls() {
    String prefix = name() + "=";
    return listedMembers().orElse(List.of()).stream()
        .filter(entry -> entry.startsWith(prefix))
        .map(entry -> entry.substring(prefix.length()))
        .toList();
  }

  private boolean isAlone() {
    return listedMembers().orElse(List.of()).size() == listedUrls().size();
  }

  /** Tests give a sole member such a peer URL, to save a port. */
  private static boolean isUndialable(String url) {
    return url.startsWith("unix") || url.endsWith(":0");
  }

  private void warnOfV2() {
    given
        .get("enable-v2")
        .filter(FlagValue::isTrue)
        .ifPresent(
            flag ->
                settings.warn(
                    "ignoring %s: there is no v2 API, so its calls fail; check that all clients use v3"
                        .formatted(flag.source())));
  }

  private FlagValue data() {
    return given.get("data-dir", name() + ".etcd");
  }

  private boolean hasData() throws IOException {
    EtcdFolder own = new EtcdFolder(folder.resolve(data().text()), walFolder());
    return own.node().hasNode() || own.hasData();
  }

  private void refuse(EtcdFlags.Row row, EtcdFlag flag) throws IOException {
    FlagValue value = given.get(flag.name(), row.harmless());
    String text = flag.isSwitch() ? Boolean.toString(value.isTrue()) : value.text();
    if (text.equals(row.harmless())) {
      return;
    }
    if (!row.equals(EtcdFlags.DISCOVERY) || !hasData()) {
      throw value.refused(row.plainText());
    }
    settings.warn(
        "ignoring %s: the data folder names the members; with an empty one, give initial-cluster instead"
            .formatted(value.source()));
  }

  /** Sets the addresses for clients and probes; returns all on which the node listens. */
  private List<String> clientPorts() {
    FlagValue listen = given.get("listen-client-urls", CLIENT_URL);
    List<String> urls = new ArrayList<>(urlsOf(listen));
    if (given.has("listen-client-urls")
        && !given.has("advertise-client-urls")
        && !given.has("config-file")) {
      findings()
          .add(
              new IllegalArgumentException(
                  listen.source()
                      + " needs advertise-client-urls; give the URLs at which clients reach this node"));
    }
    given.get("listen-client-http-urls").ifPresent(more -> urls.addAll(urlsOf(more)));
    if (!urls.isEmpty()) {
      settings.set(ConfigKey.LISTEN_ETCD, String.join(",", urls), listen);
      settings.set(ConfigKey.LISTEN_CLIENTS, "etcd", listen);
      settings.set(
          ConfigKey.ADVERTISE_ETCD,
          String.join(",", urlsOf(advertised.clients())),
          advertised.clients());
    }
    given
        .get("listen-metrics-urls")
        .ifPresent(
            metrics -> {
              settings.set(ConfigKey.LISTEN_METRICS, String.join(",", urlsOf(metrics)), metrics);
              urls.addAll(metrics.items());
            });
    // An invalid URL also says whether certificates must be checked.
    return Stream.concat(urls.stream(), listen.items().stream()).toList();
  }

  private List<String> urlsOf(FlagValue flag) {
    return findings().attempt(flag::urls).orElse(List.of());
  }

  /** The same for peers. */
  private List<String> peerPorts() {
    FlagValue listen = given.get("listen-peer-urls", PEER_URL);
    if (isAlone() && listen.urls().stream().allMatch(url -> url.startsWith("unix"))) {
      settings.set(ConfigKey.LISTEN_PEERS, PeerListeners.NONE, listen);
      settings.warn(
          "peers cannot use the Unix socket of %s, so this member serves alone; to add members, give it an http or https URL"
              .formatted(listen.source()));
      return List.of();
    }
    FlagValue advertised = given.get("initial-advertise-peer-urls").orElse(listen);
    if (hasTls(advertised.urls()) && !hasTls(listen.urls())) {
      throw advertised.refused(
          "this node listens for peers only with http; put an https URL into --listen-peer-urls too");
    }
    String urls = String.join(",", listen.urls());
    // Palisade's own variables turn TLS on for all peers, whatever the URLs say.
    boolean ignoresSchemes = !hasTls(listen.urls()) && settings.hasPeerCertificateByVariable();
    settings.set(
        ConfigKey.LISTEN_PEERS, ignoresSchemes ? urls.replace("http://", "") : urls, listen);
    return listen.urls();
  }

  private static boolean hasTls(List<String> urls) {
    return urls.stream().anyMatch(url -> url.startsWith("https:") || url.startsWith("unixs:"));
  }
}
