package dev.palisade.kv.migration.folder;

/** What to do after a refusal. etcd's files are unchanged in each case. */
public final class Steps {
  public static final String SETTLE =
      "Start etcd again on all members, write any key with 'etcdctl put', stop etcd with SIGTERM, and start Palisade again";

  public static final String RESTORE =
      "Start etcd again, stop its clients, run 'etcdctl snapshot save' on a member with the right data, and stop etcd. Then on every member move the data folder away, run 'etcdutl snapshot restore' with that one file, and start Palisade";

  public static final String REPAIR =
      "Start etcd again on all members. If it cannot repair this one, run 'etcdctl member remove' for it. Then stop etcd, and start Palisade again";

  private Steps() {}
}
