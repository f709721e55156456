package dev.palisade.kv.server.service;

import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.edge.observe.EdgeFigures.Share;
import dev.palisade.kv.edge.observe.OperationCounts;
import dev.palisade.proto.kv.Durations;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.NodeFigures;
import dev.palisade.proto.kv.Operation.RequestCase;
import dev.palisade.proto.kv.QueueFigures;
import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.replica.ReplicaFigures.Queue;
import java.util.Arrays;
import java.util.List;

/** Converts a node's figures to messages. */
public final class WireFigures {
  private static final List<RequestCase> WRITES =
      List.of(RequestCase.PUT, RequestCase.DELETE, RequestCase.TXN);
  private static final List<RequestCase> READS = List.of(RequestCase.GET, RequestCase.RANGE);

  private WireFigures() {}

  public static NodeFigures of(NodeReadings node) {
    OperationCounts counts = node.operations();
    return NodeFigures.newBuilder()
        .setAtMillis(System.currentTimeMillis())
        .setPuts(counts.arrivedOf(RequestCase.PUT))
        .setGets(counts.arrivedOf(RequestCase.GET))
        .setWrites(durations(WRITES.stream().map(counts::timesOf).toList()))
        .setReads(durations(READS.stream().map(counts::timesOf).toList()))
        .setLogSyncs(durations(List.of(node.node().logSyncs())))
        .setWatches(node.edge().watching().open())
        .setLaggingWatches(node.edge().watching().lagging())
        .setConnections(node.traffic().connections().used())
        .setOperations(OperationCounts.KINDS.stream().mapToLong(counts::arrivedOf).sum())
        .setFailures(counts.failures())
        .setOverloaded(counts.failedWith(ErrorCode.OVERLOADED))
        .addQueues(queue("operations in flight", node.edge().operations()))
        .addQueues(queue("calls that wait for locks", node.edge().waitingCalls()))
        .addQueues(queue("bytes of operations", node.edge().operationBytes()))
        .addQueues(queue("bytes of unread answers", node.edge().answerBytes()))
        .addQueues(queue("bytes to be proposed", node.replica().waitingCalls()))
        .addQueues(queue("bytes from other nodes", node.replica().waitingMessages()))
        .build();
  }

  private static QueueFigures queue(String name, Share share) {
    return QueueFigures.newBuilder()
        .setName(name)
        .setUsed(share.used())
        .setLimit(share.limit())
        .build();
  }

  private static QueueFigures queue(String name, Queue queue) {
    return queue(name, new Share(queue.bytes(), queue.limitBytes()));
  }

  /** The sum of these counts, without the empty buckets at both ends. */
  private static Durations durations(List<DurationCounts> all) {
    long[] sum = all.getFirst().fine();
    for (DurationCounts counts : all.subList(1, all.size())) {
      long[] more = counts.fine();
      Arrays.setAll(sum, i -> sum[i] + more[i]);
    }
    int from = 0;
    int to = sum.length;
    while (from < to && sum[from] == 0) {
      from++;
    }
    while (to > from && sum[to - 1] == 0) {
      to--;
    }
    Durations.Builder durations = Durations.newBuilder().setFirst(DurationCounts.FIRST_FINE + from);
    for (int i = from; i < to; i++) {
      durations.addCounts(sum[i]);
    }
    return durations.build();
  }
}
