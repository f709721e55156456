package dev.palisade.harness.internal.palisade;

import dev.palisade.client.Bytes;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.RangeResult;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.RefusedException;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import java.util.ArrayList;
import java.util.List;

/** Sets as key prefixes, with one key per element. */
final class SetClient implements Client {
  private static final String PREFIX = "set/";

  private final PalisadeClient client;

  SetClient(PalisadeClient client) {
    this.client = client;
  }

  @Override
  public Completion invoke(Operation operation) {
    try {
      return switch (operation.f()) {
        case "add" -> {
          client.put(PREFIX + operation.key() + "/" + operation.value(), "");
          yield Completion.ok(operation.value());
        }
        case "read" -> Completion.ok(elements(client, PREFIX + operation.key() + "/"));
        case "final" -> Completion.ok(elements(client, PREFIX));
        default -> throw new IllegalArgumentException("unknown set operation " + operation.f());
      };
    } catch (PalisadeException e) {
      // A read has no effect, whatever its outcome.
      if (e instanceof RefusedException || !operation.f().equals("add")) {
        return Completion.fail(operation.value(), String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  /** The numbers with which the keys below a prefix end; reads all pages at one revision. */
  static List<Long> elements(PalisadeClient client, String prefix) {
    List<Long> elements = new ArrayList<>();
    KeyRange left = KeyRange.prefix(prefix);
    ReadOptions options = ReadOptions.linearizable();
    while (true) {
      RangeResult page = client.range(RangeQuery.over(left).keysOnly(), options);
      for (KeyValue kv : page.kvs()) {
        String key = kv.key().asText();
        elements.add(Long.valueOf(key.substring(key.lastIndexOf('/') + 1)));
      }
      if (!page.more()) {
        return elements;
      }
      options = ReadOptions.linearizable().atRevision(page.revision());
      Bytes afterLast = Bytes.of(page.kvs().getLast().key().asText() + "\0");
      left = KeyRange.between(afterLast, Bytes.of(endOf(prefix)));
    }
  }

  /** The end of the key range of a prefix: prefixes end with a slash, and 0 follows it. */
  private static String endOf(String prefix) {
    return prefix.substring(0, prefix.length() - 1) + "0";
  }

  @Override
  public void close() {
    client.close();
  }
}
