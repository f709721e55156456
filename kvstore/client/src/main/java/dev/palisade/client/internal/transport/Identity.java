package dev.palisade.client.internal.transport;

import dev.palisade.internal.tls.Tls;
import org.jspecify.annotations.Nullable;

/**
 * What a client shows to the nodes.
 *
 * @param tls its certificate; null for connections without TLS
 * @param authorization the header of each call, with a token or a password; null for none
 */
public record Identity(@Nullable Tls tls, @Nullable String authorization) {
  /** Without the secret. */
  @Override
  public String toString() {
    return (tls == null ? "without" : "with") + " TLS";
  }
}
