package dev.palisade.harness.internal.etcd.grpc;

import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Sets as key prefixes, with one key per element. It repeats no call.
 *
 * @param nodes chooses the node for the next call of a function
 */
record EtcdSet(Function<String, Nodes> nodes) implements Client {
  private static final Keys KEYS = new Keys("/set/");
  private static final int PAGE_KEYS = 1_000;

  @Override
  public Completion invoke(Operation operation) {
    Nodes node = nodes.apply(operation.f());
    String prefix = operation.key() == null ? "" : operation.key() + "/";
    if (operation.f().equals("add")) {
      PutRequest put =
          PutRequest.newBuilder().setKey(KEYS.onWire(prefix + operation.value())).build();
      node.call(KVGrpc.getPutMethod(), put, GrpcClients.SET_TIMEOUT);
      return Completion.ok(operation.value());
    }
    try {
      return Completion.ok(elements(node, prefix));
    } catch (StatusRuntimeException e) {
      return Completion.fail(null, String.valueOf(e.getMessage()));
    }
  }

  /** Reads all pages at one revision. */
  private static List<Long> elements(Nodes node, String prefix) {
    RangeRequest.Builder range =
        RangeRequest.newBuilder()
            .setKey(KEYS.onWire(prefix))
            .setRangeEnd(KEYS.onWire(Keys.endOf(prefix)))
            .setLimit(PAGE_KEYS);
    List<Long> elements = new ArrayList<>();
    while (true) {
      RangeResponse page =
          node.call(KVGrpc.getRangeMethod(), range.build(), GrpcClients.SET_TIMEOUT);
      List<String> keys = page.getKvsList().stream().map(pair -> KEYS.name(pair.getKey())).toList();
      keys.forEach(key -> elements.add(Long.valueOf(key.substring(key.indexOf('/') + 1))));
      if (!page.getMore()) {
        return elements;
      }
      range.setKey(KEYS.onWire(keys.getLast() + "\0"));
      if (range.getRevision() == 0) {
        range.setRevision(page.getHeader().getRevision());
      }
    }
  }

  /** {@link GrpcClients} closes the connections. */
  @Override
  public void close() {}
}
