package dev.palisade.kv.http;

import java.io.IOException;

/** More pages of the admin port. Thread-safe. */
public interface Pages {
  /** Answers a GET or HEAD if it is for one of these pages; otherwise returns false. */
  boolean answer(Exchange exchange) throws IOException;
}
