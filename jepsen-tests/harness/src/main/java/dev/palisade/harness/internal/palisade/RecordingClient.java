package dev.palisade.harness.internal.palisade;

import dev.palisade.checker.history.OpType;
import dev.palisade.client.Acknowledgement;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.ForwardingClient;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.cluster.NodePlan;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records with each successful operation which node acknowledged it, and in which term. If the
 * operation took several calls, the last acknowledgement counts.
 */
final class RecordingClient extends ForwardingClient {
  /** The last acknowledgement of the operation in progress. */
  private final AtomicReference<@Nullable Acknowledgement> last;

  private RecordingClient(Client client, AtomicReference<@Nullable Acknowledgement> last) {
    super(client);
    this.last = last;
  }

  /**
   * Wraps a client.
   *
   * @param open creates the client, which reports each acknowledgement to the given consumer
   */
  static RecordingClient of(Function<Consumer<Acknowledgement>, Client> open) {
    AtomicReference<@Nullable Acknowledgement> last = new AtomicReference<>();
    return new RecordingClient(open.apply(last::set), last);
  }

  @Override
  public Completion invoke(Operation operation) throws Exception {
    last.set(null);
    Completion completion = super.invoke(operation);
    Acknowledgement acknowledged = last.get();
    if (acknowledged == null || completion.type() != OpType.OK) {
      return completion;
    }
    Map<String, Object> extra = new HashMap<>(completion.extra());
    extra.put("node", (long) NodePlan.numberOf(acknowledged.node()));
    extra.put("term", acknowledged.term());
    return new Completion(completion.type(), completion.value(), extra);
  }
}
