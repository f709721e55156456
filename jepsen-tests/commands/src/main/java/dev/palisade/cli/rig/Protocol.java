package dev.palisade.cli.rig;

import com.google.protobuf.ByteString;
import java.time.Duration;

/** The calls of a system's gRPC API that a measurement makes. Thread-safe. */
public interface Protocol {
  PlainCall<?> put(ByteString key, ByteString value);

  /** Reads this many keys from the first one on. */
  PlainCall<?> range(int keys);

  /** Opens a session, or what is closest to one, that expires as soon as possible. */
  PlainCall<?> shortSession();

  /** Grants a lease, and returns its id. */
  PlainCall<Long> grant(Duration ttl);

  /** Renews a lease, and returns whether it still exists. */
  PlainCall<Boolean> renew(long lease);
}
