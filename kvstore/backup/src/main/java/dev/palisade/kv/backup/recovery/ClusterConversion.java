package dev.palisade.kv.backup.recovery;

import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.rocks.StoredFormat;
import dev.palisade.kv.state.Format2State;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.StateFormat;
import dev.palisade.kv.state.store.StateFormatException;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts the folders of a stopped cluster from state format 2. It only reads them.
 *
 * <p>A node cannot be converted by itself: its log may end with entries that were never committed,
 * or lack some that were, and only the rules of format 2 give these entries their meaning. So this
 * holds an election. A log that is at least as up-to-date as those of a majority has every
 * committed entry (Ongaro 2014, §3.6.1). This applies all of that log, and gives each member the
 * result. The cluster keeps its id, its members, its revisions, its tokens and its sessions.
 */
public final class ClusterConversion {
  /**
   * The result of a conversion.
   *
   * @param from the node whose log won
   * @param replayed the number of its entries that were not in its state yet
   * @param folders the new data folder of each member, ascending
   */
  public record Converted(
      long clusterId, NodeId from, long replayed, long revision, Map<NodeId, Path> folders) {}

  private record Voter(StoppedNode node, StoppedNode.LogEnd end) {
    NodeId id() {
      return node.identity().node();
    }
  }

  private final List<Voter> voters = new ArrayList<>();
  private final FolderDraft draft;
  private final @Nullable Membership given;

  private ClusterConversion(FolderDraft draft, @Nullable Membership given) {
    this.draft = draft;
    this.given = given;
  }

  /**
   * Creates {@code node-ID/data} in the target for every member.
   *
   * @param folders the data folders of at least a majority of the voters
   * @param target must be empty or missing
   * @param members their addresses from now on; null to keep those that the data names
   * @throws IllegalArgumentException if the folders or members cannot be used
   * @throws IOException if a node runs, or no state can be read; the message says why
   */
  public static Converted convert(List<Path> folders, Path target, @Nullable Membership members)
      throws IOException {
    List<StoppedNode> nodes = new ArrayList<>();
    try {
      for (Path folder : folders) {
        requireApart(folder, nodes, target);
        nodes.add(StoppedNode.open(folder));
        requireConvertible(nodes);
      }
      try (FolderDraft draft = FolderDraft.begin(target)) {
        return new ClusterConversion(draft, members).run(nodes, target);
      }
    } finally {
      for (StoppedNode node : nodes) {
        node.close();
      }
    }
  }

  private static void requireApart(Path folder, List<StoppedNode> others, Path target)
      throws IOException {
    if (target.toAbsolutePath().normalize().startsWith(folder.toAbsolutePath().normalize())) {
      throw new IllegalArgumentException(
          "%s is within %s, which must stay unchanged; name another folder"
              .formatted(target, folder));
    }
    for (StoppedNode other : others) {
      if (Files.exists(folder) && Files.isSameFile(folder, other.data())) {
        throw new IllegalArgumentException(folder + " is named twice; name each folder once");
      }
    }
  }

  /** Checks the last of these nodes, by itself and against those before it. */
  private static void requireConvertible(List<StoppedNode> nodes) {
    StoppedNode node = nodes.getLast();
    int format =
        StoredFormat.ofState(new DataFolder(node.data()).state()).orElse(Format2State.FORMAT);
    if (StateFormat.isReadable(format)) {
      throw new IllegalArgumentException(
          "%s has state format %d and needs no conversion; start its node on it"
              .formatted(node.data(), format));
    }
    if (format != Format2State.FORMAT) {
      throw new StateFormatException(format);
    }
    for (StoppedNode other : nodes.subList(0, nodes.size() - 1)) {
      if (other.identity().clusterId() != node.identity().clusterId()
          || other.identity().node().equals(node.identity().node())) {
        throw new IllegalArgumentException(
            "%s belongs to %s, and %s to %s; name one folder for each node of one cluster"
                .formatted(other.data(), other.identity(), node.data(), node.identity()));
      }
    }
  }

  private Converted run(List<StoppedNode> nodes, Path target) throws IOException {
    for (StoppedNode node : nodes) {
      voters.add(new Voter(node, node.logEnd(draft)));
    }
    voters.sort(
        Comparator.comparing(
                (Voter voter) -> voter.end().last(),
                Comparator.comparingLong(EntryId::term).thenComparingLong(EntryId::index))
            .reversed());
    Path scratch = draft.path().resolve("converted");
    StateBuilder state = StateBuilder.in(scratch);
    List<String> problems = new ArrayList<>();
    for (Voter candidate : voters) {
      StoppedNode.Rebuilt rebuilt;
      try {
        rebuilt = candidate.node().rebuild(state, draft);
      } catch (IOException unusable) {
        problems.add(String.valueOf(unusable.getMessage()));
        continue;
      }
      Membership members = membership(candidate, rebuilt.summary());
      requireElected(candidate, members, problems);
      long clusterId = candidate.node().identity().clusterId();
      Map<NodeId, Path> folders = new LinkedHashMap<>();
      for (NodeId member : members.members()) {
        Path place = Path.of("node-" + member.value(), "data");
        create(new NewNode(clusterId, member, members, Continuation.SAME_EPOCH), state, place);
        folders.put(member, target.resolve(place));
      }
      DurableFiles.delete(scratch);
      draft.finish();
      return new Converted(
          clusterId, candidate.id(), rebuilt.replayed(), rebuilt.summary().revision(), folders);
    }
    throw new IOException(String.join("; ", problems));
  }

  /** The configuration after the whole log. */
  private Membership membership(Voter candidate, StateSummary state) {
    Optional<Membership> stored = candidate.node().membership(state);
    if (given == null) {
      return stored.orElseThrow(
          () ->
              new IllegalArgumentException(
                  "these folders do not name the members of their cluster; add --members, as for"
                      + " 'palisade server'"));
    }
    if (stored.isPresent() && !stored.get().members().equals(given.members())) {
      throw new IllegalArgumentException(
          "--members names %s, but the members of this cluster are %s"
              .formatted(given.members(), stored.get().members()));
    }
    return stored.map(members -> members.withAddresses(given.addresses())).orElse(given);
  }

  private void requireElected(Voter candidate, Membership members, List<String> problems) {
    List<NodeId> votes =
        voters.stream()
            .filter(each -> candidate.end().last().isAtLeastAsUpToDateAs(each.end().acknowledged()))
            .map(Voter::id)
            .toList();
    for (List<NodeId> electorate : List.of(members.voters(), members.outgoing())) {
      List<NodeId> found = electorate.stream().filter(votes::contains).toList();
      if (!electorate.isEmpty() && 2 * found.size() <= electorate.size()) {
        throw new IllegalArgumentException(
            ("acknowledged writes could be lost: the voters are %s, but only the folders of %s can"
                    + " be used%s; stop all nodes, copy the folders of at least %d voters to this"
                    + " machine, and name them all. If they are lost, use 'palisade recover'")
                .formatted(
                    electorate,
                    found,
                    problems.isEmpty() ? "" : " (" + String.join("; ", problems) + ")",
                    electorate.size() / 2 + 1));
      }
    }
  }

  private void create(NewNode node, StateBuilder converted, Path place) throws IOException {
    long term = voters.stream().mapToLong(voter -> voter.end().term()).max().orElseThrow();
    try (FolderDraft folder = FolderDraft.begin(draft.path().resolve(place))) {
      StateBuilder state = StateBuilder.in(new DataFolder(folder.path()).state());
      state.copy(converted.database());
      node.finish(state, term, folder);
    }
  }
}
