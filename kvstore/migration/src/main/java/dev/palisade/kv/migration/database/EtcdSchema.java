package dev.palisade.kv.migration.database;

import java.nio.ByteBuffer;

/** The buckets of etcd's database, and the keys in them. Numbers are big-endian. */
public final class EtcdSchema {
  /**
   * A {@code KeyValue} for each {@link #revisionKey}. One without a key only marks its revision.
   */
  public static final String KEY = "key";

  /** A {@code StoredLease} for each id. */
  public static final String LEASE = "lease";

  /** Each key is an {@code AlarmMember}. */
  public static final String ALARM = "alarm";

  public static final String META = "meta";
  public static final String CLUSTER = "cluster";
  public static final String MEMBERS = "members";
  public static final String MEMBERS_REMOVED = "members_removed";
  public static final String AUTH = "auth";
  public static final String AUTH_USERS = "authUsers";
  public static final String AUTH_ROLES = "authRoles";

  /** Marks data that Palisade wrote; etcd ignores the bucket, and keeps it. */
  public static final String PALISADE = "palisade";

  // In META. A compaction is a revision key.
  public static final String CONSISTENT_INDEX = "consistent_index";
  public static final String SCHEDULED_COMPACTION = "scheduledCompactRev";
  public static final String FINISHED_COMPACTION = "finishedCompactRev";
  public static final String STORAGE_VERSION = "storageVersion";

  // In CLUSTER.
  public static final String CLUSTER_VERSION = "clusterVersion";

  // In AUTH.
  public static final String AUTH_ENABLED = "authEnabled";
  public static final String AUTH_REVISION = "authRevision";

  static final int REVISION_BYTES = 2 * Long.BYTES + 1;

  private EtcdSchema() {}

  /** The key of a change; {@code sub} counts those of one revision from 0. */
  public static byte[] revisionKey(long main, long sub, boolean isTombstone) {
    ByteBuffer key = ByteBuffer.allocate(REVISION_BYTES + (isTombstone ? 1 : 0));
    key.putLong(main).put((byte) '_').putLong(sub);
    return (isTombstone ? key.put((byte) 't') : key).array();
  }
}
