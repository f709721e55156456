package dev.palisade.kv.admin;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.edge.observe.OperationCounts;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Operation.RequestCase;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of clients: what they asked, how it ended, and what they may still ask.
 *
 * <p>Dashboards for etcd read the metrics of gRPC's interceptors. Most clients of Palisade send
 * their operations over one long stream, which would count as a single call. So here each operation
 * counts as a call of the method that does the same.
 */
final class ClientMetrics {
  private static final String STARTED = "grpc_server_started_total";
  private static final String STARTED_HELP =
      "Operations that arrived, counted as calls of the equivalent method, and watches.";
  private static final String HANDLED = "grpc_server_handled_total";
  private static final String HANDLED_HELP =
      "Operations and watches that ended, by their gRPC code.";

  private final Function<ErrorCode, String> grpcCodes;
  private final Map<RequestCase, String[]> methods = new EnumMap<>(RequestCase.class);

  ClientMetrics(Function<ErrorCode, String> grpcCodes) {
    this.grpcCodes = grpcCodes;
    for (FieldDescriptor request : Operation.getDescriptor().getOneofs().getFirst().getFields()) {
      MethodDescriptor method = methodOf(request);
      if (method != null) {
        methods.put(RequestCase.forNumber(request.getNumber()), labelsOf(method));
      }
    }
  }

  void add(NodeReadings node, Exposition into) {
    methods.forEach((kind, labels) -> calls(node.operations(), kind, labels, into));
    refusals(node.operations(), into);
    forwarded(node.edge(), into);
    EdgeFigures edge = node.edge();
    watchStreams(edge.watching(), into);
    into.gauge(
        "palisade_operations_in_flight",
        "Operations of clients that are not answered yet, apart from calls that wait for locks.",
        edge.operations().used());
    into.gauge(
        "palisade_operations_in_flight_limit",
        "Operations in flight beyond which this node refuses more.",
        edge.operations().limit());
    into.gauge(
        "palisade_waiting_calls",
        "Calls of clients that wait for a lock or an election.",
        edge.waitingCalls().used());
    into.gauge(
        "palisade_waiting_calls_limit",
        "Waiting calls beyond which this node refuses more.",
        edge.waitingCalls().limit());
    into.gauge(
        "palisade_operations_waiting",
        "Operations that wait until the replica may have more.",
        edge.waiting());
    into.gauge(
        "palisade_pipeline_cost",
        "What the operations cost that the replica works on; the smallest costs 1.",
        edge.pipeline().used());
    into.gauge(
        "palisade_pipeline_cost_limit",
        "Cost beyond which operations wait; it adapts to how long they take.",
        edge.pipeline().limit());
    queue("operations", edge.operationBytes().used(), edge.operationBytes().limit(), into);
    queue("answers", edge.answerBytes().used(), edge.answerBytes().limit(), into);
    into.gauge("palisade_watches", "Open watches.", edge.watching().open());
    into.gauge(
        "palisade_watches_lagging",
        "Watches whose clients lack revisions that this node has.",
        edge.watching().lagging());
    into.gauge(
        "palisade_client_connections",
        "Open connections of clients.",
        node.traffic().connections().used());
    into.gauge(
        "palisade_client_connections_limit",
        "How many connections may be open; beyond that, the node closes an idle one.",
        node.traffic().connections().limit());
  }

  static void queue(String name, long bytes, long limitBytes, Exposition into) {
    into.gauge(
        "palisade_queue_bytes",
        "Bytes in a queue. commands: not yet proposed. peer_messages: not yet handled. operations:"
            + " in flight. answers: not yet read by clients.",
        bytes,
        "queue",
        name);
    into.gauge(
        "palisade_queue_limit_bytes",
        "Bytes in a queue beyond which this node refuses more.",
        limitBytes,
        "queue",
        name);
  }

  private void calls(OperationCounts counts, RequestCase kind, String[] labels, Exposition into) {
    long started = counts.arrivedOf(kind);
    if (started == 0 && kind != RequestCase.PUT && kind != RequestCase.GET) {
      return; // Fewer series on clusters that use only some of the operations.
    }
    into.counter(STARTED, STARTED_HELP, started, labels);
    Map<String, Long> handled = new TreeMap<>();
    for (ErrorCode error : OperationCounts.ERRORS) {
      long failed = counts.failedOf(kind, error);
      if (failed > 0) {
        handled.merge(grpcCodes.apply(error), failed, Long::sum);
      }
    }
    handled.put("OK", counts.succeededOf(kind));
    handled.forEach(
        (code, times) ->
            into.counter(HANDLED, HANDLED_HELP, times, with(labels, "grpc_code", code)));
    into.histogram(
        "grpc_server_handling_seconds",
        "Time from the arrival of an admitted operation until its result.",
        counts.timesOf(kind),
        labels);
  }

  /** Dashboards for etcd show their difference: the open watches. */
  private static void watchStreams(EdgeFigures.Watching watching, Exposition into) {
    String[] labels = labels("bidi_stream", "etcdserverpb.Watch", "Watch");
    into.counter(STARTED, STARTED_HELP, watching.started(), labels);
    into.counter(
        HANDLED,
        HANDLED_HELP,
        watching.started() - watching.open(),
        with(labels, "grpc_code", "OK"));
  }

  private static void forwarded(EdgeFigures edge, Exposition into) {
    into.counter(
        "palisade_forwarded_calls_total",
        "Calls that this node has sent to a leader; each attempt counts.",
        edge.forwardedCalls());
    into.counter(
        "palisade_calls_of_followers_total",
        "Calls that this node has taken from followers.",
        edge.callsOfFollowers());
  }

  private static void refusals(OperationCounts counts, Exposition into) {
    for (ErrorCode error : OperationCounts.ERRORS) {
      if (error == ErrorCode.UNSPECIFIED || error == ErrorCode.UNRECOGNIZED) {
        continue;
      }
      into.counter(
          "palisade_refusals_total",
          "Operations that ended with an error, by its code.",
          counts.failedWith(error),
          "reason",
          error.name().toLowerCase(Locale.ROOT));
    }
  }

  /** The method of a service that takes the same request. */
  private static @Nullable MethodDescriptor methodOf(FieldDescriptor request) {
    for (ServiceDescriptor service : request.getFile().getServices()) {
      for (MethodDescriptor method : service.getMethods()) {
        if (method.getInputType().equals(request.getMessageType())) {
          return method;
        }
      }
    }
    return null;
  }

  private static String[] labelsOf(MethodDescriptor method) {
    return labels("unary", method.getService().getFullName(), method.getName());
  }

  private static String[] labels(String type, String service, String method) {
    return new String[] {"grpc_type", type, "grpc_service", service, "grpc_method", method};
  }

  private static String[] with(String[] labels, String name, String value) {
    String[] all = Arrays.copyOf(labels, labels.length + 2);
    all[labels.length] = name;
    all[labels.length + 1] = value;
    return all;
  }
}
