package dev.palisade.raft.replica.bootstrap;

/** Makes the id of a new cluster. */
public final class ClusterIds {
  private ClusterIds() {}

  /** It has 16 hexadecimal digits: etcdctl pads a shorter one, which breaks scripts by chance. */
  public static long of(long random) {
    return (1L << 62) | (random >>> 1);
  }
}
