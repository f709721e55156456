package dev.palisade.client;

import dev.palisade.proto.kv.ObservedLink;
import dev.palisade.proto.kv.ObservedNode;
import java.util.List;

/**
 * What the failure detectors of all nodes observe, as far as the asked node knows. Immutable.
 *
 * @param nodes those whose own reports are fresh
 * @param links the messages from each node to each other one
 */
public record ObservedHealth(List<Node> nodes, List<Link> links, List<Failure> failures) {
  /**
   * How a node itself is doing. Durations are 0 if there was nothing to do.
   *
   * @param commitMicros on the leader, from the proposal of an entry until a majority has it
   * @param latePermille the share of the last ten seconds, in thousandths, in which its threads ran
   *     too late
   * @param queueEntries on the leader, the entries that it has not applied yet
   * @param queueGrowing whether their number has grown for a second or longer
   */
  public record Node(
      int node,
      long diskMicros,
      long usualDiskMicros,
      long applyMicros,
      long usualApplyMicros,
      long commitMicros,
      long usualCommitMicros,
      int latePermille,
      long queueEntries,
      boolean queueGrowing) {}

  /**
   * The messages from one node to another.
   *
   * @param to the node that observes them
   * @param phi how suspicious the silence is
   * @param clockOffsetMillis how far the clock of {@code from} is ahead of that of {@code to}
   * @param clockErrorMillis how wrong that may be
   * @param replicationMicros if {@code to} leads, how long {@code from} takes to acknowledge an
   *     entry
   * @param errors the connections of {@code to} to {@code from} that failed in the last five
   *     seconds
   */
  public record Link(
      int from,
      int to,
      double phi,
      long silentMillis,
      int lostPermille,
      int latePermille,
      long roundTripMicros,
      long clockOffsetMillis,
      long clockErrorMillis,
      long clockDriftPpm,
      long replicationMicros,
      long errors) {}

  /**
   * A failure that the nodes observe together.
   *
   * @param kind "down", "network", "link", "disk", "process", "apply", "work", "replication",
   *     "canary" or "clock"
   * @param to for a link, the node that should get the messages of {@code node}; otherwise 0
   * @param sentence what was observed
   * @param observers the nodes that observe it
   */
  public record Failure(
      String kind, int node, int to, String sentence, List<Integer> observers, long ageMillis) {}

  static ObservedHealth of(dev.palisade.proto.kv.ObservedHealth health) {
    return new ObservedHealth(
        health.getNodesList().stream().map(ObservedHealth::of).toList(),
        health.getLinksList().stream().map(ObservedHealth::of).toList(),
        health.getFailuresList().stream().map(ObservedHealth::of).toList());
  }

  private static Node of(ObservedNode node) {
    return new Node(
        node.getNode(),
        node.getDiskMicros(),
        node.getUsualDiskMicros(),
        node.getApplyMicros(),
        node.getUsualApplyMicros(),
        node.getCommitMicros(),
        node.getUsualCommitMicros(),
        node.getLatePermille(),
        node.getQueueEntries(),
        node.getQueueGrowing());
  }

  private static Link of(ObservedLink link) {
    return new Link(
        link.getFrom(),
        link.getTo(),
        link.getPhi(),
        link.getSilentMillis(),
        link.getLostPermille(),
        link.getLatePermille(),
        link.getRoundTripMicros(),
        link.getClockOffsetMillis(),
        link.getClockErrorMillis(),
        link.getClockDriftPpm(),
        link.getReplicationMicros(),
        link.getErrors());
  }

  private static Failure of(dev.palisade.proto.kv.Failure failure) {
    return new Failure(
        failure.getKind(),
        failure.getNode(),
        failure.getTo(),
        failure.getSentence(),
        List.copyOf(failure.getObserversList()),
        failure.getAgeMillis());
  }
}
