package dev.palisade.kv.backup.recovery;

import dev.palisade.kv.rocks.Condemned;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The last state of a stopped cluster, from the folder of one node. It only reads that folder.
 *
 * <p>The node must win an election among the {@link LogPosition}s that the operator has collected:
 * a log that is at least as up-to-date as those of a majority has every committed entry (Ongaro
 * 2014, §3.6.1). Only a stopped node has a position, so the others can commit nothing more.
 *
 * @param scratch a folder for copies, which does not exist
 */
public record FinalState(Path data, Path scratch) {
  /** The position of this node. */
  public String position() throws IOException {
    try (StoppedNode node = StoppedNode.open(data);
        FolderDraft draft = FolderDraft.begin(scratch)) {
      return new LogPosition(node.identity().node(), node.logEnd(draft).acknowledged())
          .word(node.identity().clusterId());
    }
  }

  /**
   * Applies the whole log, and checks every row.
   *
   * @param words the positions of the nodes, with that of this one; an only voter needs none
   * @param allowsLoss whether those of a minority are enough
   * @throws IllegalArgumentException if acknowledged writes could be missing; the message says what
   *     to do
   */
  public void into(StateBuilder empty, List<String> words, boolean allowsLoss) throws IOException {
    try (StoppedNode node = StoppedNode.open(data);
        FolderDraft draft = FolderDraft.begin(scratch)) {
      Condemned.check(new DataFolder(data).state());
      long clusterId = node.identity().clusterId();
      List<LogPosition> given =
          words.stream().map(word -> LogPosition.parse(word.strip(), clusterId)).toList();
      StoppedNode.LogEnd end = node.logEnd(draft);
      LogPosition own = new LogPosition(node.identity().node(), end.acknowledged());
      requireNewest(own, given, clusterId);
      StateSummary state = node.rebuild(empty, draft).summary();
      if (!allowsLoss) {
        List<NodeId> votes =
            Stream.concat(Stream.of(own), given.stream())
                .filter(each -> state.applied().isAtLeastAsUpToDateAs(each.last()))
                .map(LogPosition::node)
                .toList();
        requireMajority(node.membership(state), votes);
      }
      empty.checkRows();
    }
  }

  private static void requireNewest(LogPosition own, List<LogPosition> given, long clusterId) {
    if (!given.isEmpty() && !given.contains(own)) {
      throw new IllegalArgumentException(
          "the position of this node is "
              + own.word(clusterId)
              + ", which --positions lacks; if a node has run since you read them, stop all nodes and read every position again");
    }
    LogPosition newest = own;
    for (LogPosition each : given) {
      newest = newest.last().isAtLeastAsUpToDateAs(each.last()) ? newest : each;
    }
    if (!newest.equals(own)) {
      throw new IllegalArgumentException(
          "this node lags; run the same command on the node whose position is "
              + newest.word(clusterId));
    }
  }

  private void requireMajority(Optional<Membership> known, List<NodeId> votes) {
    Membership members =
        known.orElseThrow(
            () ->
                new IllegalArgumentException(
                    data
                        + " does not name the members of its cluster; use another node, or add --allow-loss"));
    for (List<NodeId> voters : List.of(members.voters(), members.outgoing())) {
      List<NodeId> found = voters.stream().filter(votes::contains).toList();
      if (!voters.isEmpty() && 2 * found.size() <= voters.size()) {
        throw new IllegalArgumentException(
            ("acknowledged writes could be lost: the voters are %s, and this folder is known to have the writes of only %s; stop all nodes, run 'palisade snapshot position --data FOLDER' on each, and give all results as --positions. If a majority is lost, add --allow-loss")
                .formatted(voters, found));
      }
    }
  }
}
