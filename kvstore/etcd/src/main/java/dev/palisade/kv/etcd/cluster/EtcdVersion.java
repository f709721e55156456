package dev.palisade.kv.etcd.cluster;

/**
 * The release of etcd that a node claims to be. Clients choose features by it: from 3.5.13 on,
 * Kubernetes serves consistent lists from its cache. From 3.6.9 on, the list of members needs a
 * login, as it does here. Some clients accept only digits and dots.
 */
public final class EtcdVersion {
  public static final String MINOR = "3.6";
  public static final String OF_NODE = MINOR + ".9";
  public static final String OF_CLUSTER = MINOR + ".0";

  private EtcdVersion() {}
}
