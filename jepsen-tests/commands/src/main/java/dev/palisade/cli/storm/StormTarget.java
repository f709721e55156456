package dev.palisade.cli.storm;

import com.google.protobuf.ByteString;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.Preloaded.Disk;
import dev.palisade.harness.cluster.SystemUnderTest;
import java.io.IOException;
import java.time.Duration;

/** A system that a drill can disturb, with the calls of its gRPC API. Thread-safe. */
interface StormTarget extends AutoCloseable {
  /** The names are those of the command line. */
  enum Kind {
    palisade,
    etcd;

    StormTarget open() throws IOException {
      return this == palisade ? new PalisadeStormTarget() : new EtcdStormTarget();
    }
  }

  SystemUnderTest system();

  /**
   * Makes a node's disk slow or stalled.
   *
   * @return heals it
   */
  Runnable failDisk(Cluster cluster, int node, Disk how) throws InterruptedException;

  PlainCall<?> put(ByteString key, ByteString value);

  /** Reads this many keys from the first one on. */
  PlainCall<?> range(int keys);

  /** Opens a session, or what is closest to one, that expires as soon as possible. */
  PlainCall<?> shortSession();

  /** Grants a lease, and returns its id. */
  PlainCall<Long> grant(Duration ttl);

  /** Renews a lease, and returns whether it still exists. */
  PlainCall<Boolean> renew(long lease);

  @Override
  void close();
}
