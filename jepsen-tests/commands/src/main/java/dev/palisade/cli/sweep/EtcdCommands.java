package dev.palisade.cli.sweep;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** etcd, through {@code etcdctl}. */
final class EtcdCommands extends CommandStore {
  /** It calls only the first node, because {@code snapshot save} refuses more. */
  EtcdCommands(List<String> endpoints) {
    super("etcdctl", endpoints.subList(0, 1), Map.of());
  }

  @Override
  public String get(String key) throws Exception {
    return run("get", key, "--print-value-only").strip();
  }

  @Override
  public long txn(Map<String, String> pairs) throws Exception {
    StringBuilder input = new StringBuilder("version(\"absent\") = \"0\"\n\n");
    pairs.forEach((key, value) -> input.append("put " + key + " " + value + "\n"));
    runWithInput(input + "\n\n", "txn");
    return 0;
  }

  @Override
  public long range(String prefix) throws Exception {
    return count(prefix, run("get", "--prefix", prefix));
  }

  @Override
  public Events watch(String prefix, long fromRevision) throws IOException {
    return follow(prefix, "watch", "--prefix", prefix, "--rev=" + fromRevision);
  }

  @Override
  public void lease() throws Exception {
    String granted = run("lease", "grant", Long.toString(Sweep.PATIENCE.toSeconds()));
    String lease = granted.split(" ", 3)[1];
    run("lease", "keep-alive", "--once", lease);
    run("lease", "revoke", lease);
  }

  @Override
  public void lock(Lock kind, String name) throws Exception {
    if (kind != Lock.EXCLUSIVE && kind != Lock.ETCD) {
      throw new Missing();
    }
    run("lock", name, "--", "true");
  }

  @Override
  public long export(String prefix) throws Exception {
    return count("\"key\":", run("get", "--prefix", prefix, "--write-out=json"));
  }

  @Override
  public void restore(Path file, Path folder) throws Exception {
    run("snapshot", "restore", file.toString(), "--data-dir=" + folder);
  }
}
