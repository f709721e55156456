package dev.palisade.sim.etcd;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.etcd.call.EtcdCaller;
import dev.palisade.kv.etcd.call.LongMessageCall;
import dev.palisade.kv.etcd.call.PieceSink;
import dev.palisade.sim.client.OrderedChannel;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call to a node's etcd port, on a connection of its own. It replaces gRPC's transport;
 * the handlers and marshallers are those of production. Not thread-safe.
 *
 * @param <Q> its requests
 * @param <R> its answers
 */
public final class Rpc<Q, R> {
  /**
   * What a call carries beside its messages.
   *
   * @param timeoutNanos 0 for no deadline
   */
  public record Headers(Proof proof, boolean needsLeader, List<String> fences, long timeoutNanos) {}

  private final World world;
  private final long clusterId;
  private final SimNode node;
  private final MethodDescriptor<Q, R> method;
  private final OrderedChannel toNode;
  private final OrderedChannel toClient;
  private final Consumer<R> answered;
  private final Consumer<Status> ended;
  private @Nullable Served<?, ?> served;
  private boolean hasEnded;

  /** {@code ended} runs exactly once, and no answer follows it. */
  public Rpc(
      World world,
      SimNode node,
      MethodDescriptor<Q, R> method,
      Headers headers,
      Consumer<R> answered,
      Consumer<Status> ended) {
    this.world = world;
    this.node = node;
    this.method = method;
    this.answered = answered;
    this.ended = ended;
    clusterId = world.clusterId();
    toNode = new OrderedChannel(world, this::breakOff);
    toClient = new OrderedChannel(world, this::breakOff);
    toNode.carry(() -> connect(headers));
    if (headers.timeoutNanos > 0) {
      world.scheduler().after(headers.timeoutNanos, () -> cancel(Status.DEADLINE_EXCEEDED));
    }
  }

  public void send(Q request) {
    toNode.carry(() -> atNode(call -> call.inbox.addLast(request)));
  }

  public void halfClose() {
    toNode.carry(() -> atNode(call -> call.isHalfClosed = true));
  }

  /** The client gives up now; the node learns of it later. */
  public void cancel(Status why) {
    if (!hasEnded) {
      toNode.carry(() -> atNode(Served::cancelled));
      end(why);
    }
  }

  private void connect(Headers headers) {
    ProcessEdge edge = node.edge();
    if (edge == null || clusterId != world.clusterId()) {
      breakOff();
    } else {
      served = new Served<>(edge, edge.etcdMethod(method.getFullMethodName()));
      atNode(call -> call.start(headers));
    }
  }

  private void atNode(Consumer<Served<?, ?>> event) {
    Served<?, ?> call = served;
    if (call != null) {
      call.edge.execute(() -> call.handle(event));
    }
  }

  private void atClient(Runnable event) {
    // The oracles of a restored cluster cannot judge an answer of the old one.
    toClient.carry(
        () -> {
          if (clusterId != world.clusterId()) {
            breakOff();
          } else if (!hasEnded) {
            event.run();
          }
        });
  }

  private void breakOff() {
    toNode.cut();
    toClient.cut();
    atNode(Served::cancelled);
    world.scheduler().after(0, () -> end(Status.UNAVAILABLE.withDescription("no connection")));
  }

  private void end(Status status) {
    if (!hasEnded) {
      hasEnded = true;
      ended.accept(status);
    }
  }

  /** The node's end. A service may use other types for the same bytes. */
  private final class Served<I, O> extends ServerCall<I, O>
      implements ProcessEdge.Client, PieceSink {
    private final ProcessEdge edge;
    private final ServerMethodDefinition<I, O> definition;
    private final Connection connection;
    private final ArrayDeque<Q> inbox = new ArrayDeque<>();
    private ServerCall.Listener<I> listener = new ServerCall.Listener<>() {};
    private Context context = Context.ROOT;
    private ByteString longMessage = ByteString.EMPTY;
    private int longMessageBytes;
    private long requested;
    private boolean isHalfClosed;
    private boolean isClosed;
    private boolean isCancelled;

    Served(ProcessEdge edge, ServerMethodDefinition<I, O> definition) {
      this.edge = edge;
      this.definition = definition;
      connection = edge.connect(this);
    }

    void start(Headers headers) {
      Deadline.Ticker clock =
          new Deadline.Ticker() {
            @Override
            public long nanoTime() {
              return node.monotonicNanos();
            }
          };
      Deadline deadline =
          headers.timeoutNanos == 0
              ? null
              : Deadline.after(headers.timeoutNanos, TimeUnit.NANOSECONDS, clock);
      EtcdCaller caller =
          new EtcdCaller(connection, headers.proof, headers.needsLeader, headers.fences, deadline);
      context = Context.ROOT.withValue(EtcdCaller.KEY, caller);
      context.run(
          () ->
              listener =
                  LongMessageCall.start(
                      this,
                      new Metadata(),
                      definition.getServerCallHandler(),
                      this,
                      edge.etcdScheduler()));
    }

    void handle(Consumer<Served<?, ?>> event) {
      event.accept(this);
      context.run(this::deliver);
    }

    private void deliver() {
      while (isOpen() && requested > 0 && !inbox.isEmpty()) {
        requested--;
        listener.onMessage(
            getMethodDescriptor().parseRequest(method.streamRequest(inbox.removeFirst())));
      }
      if (isOpen() && isHalfClosed && inbox.isEmpty()) {
        isHalfClosed = false;
        listener.onHalfClose();
      }
    }

    void cancelled() {
      if (isOpen()) {
        isCancelled = true;
        listener.onCancel();
        edge.closed(this);
      }
    }

    private void ready() {
      if (isReady()) {
        listener.onReady();
      }
    }

    private void completed() {
      listener.onComplete();
      edge.closed(this);
    }

    private boolean isOpen() {
      return !isClosed && !isCancelled;
    }

    @Override
    public void request(int messages) {
      requested += messages;
      atNode(_ -> {});
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(O message) {
      carry(method.parseResponse(getMethodDescriptor().streamResponse(message)));
    }

    @Override
    public void begin(int length) {
      longMessage = ByteString.EMPTY;
      longMessageBytes = length;
    }

    @Override
    public void write(ByteString bytes, Runnable written) {
      longMessage = longMessage.concat(bytes);
      if (longMessage.size() == longMessageBytes) {
        carry(method.parseResponse(longMessage.newInput()));
      }
      atClient(() -> atNode(_ -> written.run()));
    }

    @Override
    public void reset() {
      breakOff();
    }

    private void carry(R answer) {
      atClient(() -> answered.accept(answer));
      if (!toClient.hasRoom()) {
        atClient(() -> atNode(Served::ready));
      }
      if (world.network().breaksStream()) {
        breakOff();
      }
    }

    @Override
    public boolean isReady() {
      return isOpen() && toClient.hasRoom();
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (isOpen()) {
        isClosed = true;
        atClient(() -> end(status));
        atNode(Served::completed);
      }
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }

    @Override
    public MethodDescriptor<I, O> getMethodDescriptor() {
      return definition.getMethodDescriptor();
    }

    @Override
    public Object handler() {
      return listener;
    }

    @Override
    public void processEnded() {
      breakOff();
    }

    @Override
    public void disconnected(String why) {
      breakOff();
    }
  }
}
