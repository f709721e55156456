package dev.palisade.kv.etcd.gateway;

import io.grpc.Attributes;
import io.grpc.Metadata;
import java.util.function.LongConsumer;

/**
 * The connection of a client that sends JSON. Its port limits the bytes that it holds, and closes
 * it if they do not move.
 *
 * @param attributes its address and its TLS session, as gRPC gives them to a call
 * @param arriving gets each change of the bytes of requests that are not parsed yet
 * @param leaving gets each change of the bytes of answers that are not written yet
 */
public record Visitor(Attributes attributes, LongConsumer arriving, LongConsumer leaving) {
  /** In the headers of each of its calls. It gives no right. */
  public static final Metadata.Key<String> SENDS_JSON =
      Metadata.Key.of("palisade-json", Metadata.ASCII_STRING_MARSHALLER);
}
