package dev.palisade.cli.sweep;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Palisade, through the launcher of this build. */
final class PalisadeCommands extends CommandStore {
  PalisadeCommands(List<String> endpoints) throws IOException {
    super(
        launcher(),
        endpoints,
        Map.of("PALISADE_BUILD", "never", "PALISADE_JAVA", System.getProperty("java.home", "")));
  }

  /** That of a release, or of a checkout. */
  private static String launcher() throws IOException {
    Path home = Path.of(System.getProperty("palisade.home", ""));
    return Stream.of("bin/palisade", "../../../scripts/palisade")
        .map(home::resolve)
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IOException("no launcher belongs to '" + home + "'; use 'palisade'"))
        .toString();
  }

  @Override
  public String get(String key) throws Exception {
    return run("get", key).strip();
  }

  @Override
  public long txn(Map<String, String> pairs) throws Exception {
    String puts =
        pairs.entrySet().stream()
            .map(pair -> "put " + pair.getKey() + " " + pair.getValue())
            .collect(Collectors.joining("; "));
    run("txn", "--if", "version(absent) = 0", "--then", puts);
    return 0;
  }

  @Override
  public long range(String prefix) throws Exception {
    return count(prefix, run("range", "--prefix", prefix));
  }

  @Override
  public Events watch(String prefix, long fromRevision) throws IOException {
    return follow(prefix, "watch", "--prefix", prefix, "--from=" + fromRevision);
  }

  @Override
  public void lease() throws Exception {
    String lease = run("lease", "grant", Sweep.PATIENCE.toSeconds() + "s").strip();
    run("lease", "renew", lease);
    run("lease", "revoke", lease);
  }

  @Override
  public void lock(Lock kind, String name) throws Exception {
    switch (kind) {
      case EXCLUSIVE -> run("lock", name, "--", "true");
      case SHARED -> run("lock", name, "--shared", "--", "true");
      case ETCD -> run("lock", name, "--etcd", "--", "true");
      case PERMITS, REENTRANT -> throw new Missing();
    }
  }

  @Override
  public void importFrom(Path file) throws Exception {
    run("import", "--overwrite", file.toString());
  }

  @Override
  public long export(String prefix) throws Exception {
    return count(prefix, run("export", "--prefix", prefix));
  }

  @Override
  public void restore(Path file, Path folder) throws Exception {
    run(
        "snapshot",
        "restore",
        file.toString(),
        "--data=" + folder,
        "--cluster-id=1",
        "--node-id=1",
        "--members=1=127.0.0.1:7001,127.0.0.1:7002");
  }
}
