package dev.palisade.kv.admin;

import dev.palisade.kv.http.Request;
import java.util.Optional;

/** Decides who may see a node's figures. Thread-safe. */
public interface Visitors {
  /**
   * Why this visitor may only know whether the node lives and is ready; empty if it may see all.
   */
  Optional<String> refusal(Request request);
}
