package dev.palisade.sim.oracle;

import dev.palisade.kv.state.codec.OutcomeCodec;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.log.format.MembershipCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reference log of a run: every entry as the first replica applied it. All other replicas must
 * apply the same entries with the same outcomes, and the first outcome must be that of the naive
 * model. No simulated crash affects this log. Not thread-safe.
 */
public final class AppliedLog {
  private record Applied(
      EntryId id, int payloadHash, long outcomeHash, @Nullable Request request, NodeId firstAt) {}

  private record Hash(byte[] stateHash, NodeId firstAt) {}

  private final List<Applied> entries = new ArrayList<>();
  private final HashMap<Long, Hash> hashes = new HashMap<>();
  private final Outcomes outcomes = new Outcomes();
  private final Timeline timeline = new Timeline();
  private final CommittedChanges changes = new CommittedChanges();

  /** The written values, each unique to one operation, with their revisions. */
  private final HashMap<String, Long> revisionOfValue = new HashMap<>();

  private final HashMap<String, String> refusedValues = new HashMap<>();
  private final HashMap<NodeId, Long> lastHlcOf = new HashMap<>();
  private final Elections elections;
  private final LeaseOracle holders;
  private final TokenEnds tokenEnds = new TokenEnds();
  private final Claims claims = new Claims(outcomes::tokens);
  private final LoggedEvictions evictions = new LoggedEvictions();
  private final LoggedMembers members = new LoggedMembers();
  private @Nullable Membership membership;

  /** The lowest level of the programs that have started on an empty log. */
  private int levelOfFounders = Integer.MAX_VALUE;

  private @Nullable BiConsumer<Entry, Outcome> judge;

  AppliedLog(Elections elections, LeaseOracle holders) {
    this.elections = elections;
    this.holders = holders;
  }

  /**
   * Replaces the naive model, which knows neither roles nor restores: this judge gets each entry
   * when the first replica applies it. Replicas are still compared with each other.
   */
  public void judgeBy(BiConsumer<Entry, Outcome> other) {
    judge = other;
  }

  /** A program that supports this level has started on an empty log. */
  public void startedEmpty(int supportedLevel) {
    levelOfFounders = Math.min(levelOfFounders, Math.max(FeatureLevel.BASELINE, supportedLevel));
  }

  /** Makes this empty log that of a cluster that was restored from a backup of the old one. */
  public void continueFrom(AppliedLog old, long backupIndex) {
    entries.addAll(old.entries.subList(0, (int) backupIndex));
    levelOfFounders = FeatureLevel.BASELINE;
    judge = old.judge;
  }

  /** The same for a cluster whose folders have gone back in time, with the same members. */
  public void goBackTo(AppliedLog old, long sharedIndex) {
    continueFrom(old, sharedIndex);
    membership = old.membership;
  }

  /** The last configuration that was applied; null if none was. */
  public @Nullable Membership membership() {
    return membership;
  }

  /** That of the last configuration that was applied. */
  public int featureLevel() {
    return membership == null ? FeatureLevel.OLDEST : membership.featureLevel();
  }

  /** The highest index that any replica has applied. */
  public long lastIndex() {
    return entries.size();
  }

  /** The id of the entry that was applied at this index. */
  public EntryId idAt(long index) {
    return entries.get((int) index - 1).id;
  }

  /** Whether this session was opened and has not ended. */
  public boolean isSessionOpen(long session) {
    return outcomes.isSessionOpen(session);
  }

  /** What each revision changed. */
  public CommittedChanges changes() {
    return changes;
  }

  /** Revisions below it can no longer be read. */
  public long compactedRevision() {
    return outcomes.compactedRevision();
  }

  /** Whether a gap has skipped this revision. */
  public boolean hasSkipped(long revision) {
    return outcomes.hasSkipped(revision);
  }

  /** The newest revision that any replica has reached. */
  public long revision() {
    return outcomes.revision();
  }

  /**
   * Checks what a replica applied.
   *
   * @param stateHash the hash of its state after the last entry; null if undetected damage may have
   *     changed it
   */
  public void applied(
      NodeId node, List<Entry> batch, List<Outcome> given, byte @Nullable [] stateHash) {
    for (int i = 0; i < batch.size(); i++) {
      applied(node, batch.get(i), given.get(i));
    }
    if (stateHash != null) {
      equalAt(node, batch.getLast().id().index(), stateHash);
    }
  }

  /** Whether another replica had a different hash of its state after the entry at this index. */
  public boolean isOtherHash(long index, byte[] stateHash) {
    Hash known = hashes.get(index);
    return known != null && !Arrays.equals(known.stateHash, stateHash);
  }

  /** A replica that had applied {@code before} has replaced its state by a snapshot. */
  public void restored(NodeId node, EntryId before, Snapshot snapshot, byte[] stateHash) {
    EntryId at = snapshot.lastIncluded();
    if (at.index() <= before.index()) {
      throw new Violation(
          Oracle.STATE_MACHINE_SAFETY,
          "%s restores a snapshot of %s in place of its state at %s".formatted(node, at, before));
    }
    if (at.index() > entries.size() || !idAt(at.index()).equals(at)) {
      throw new Violation(
          Oracle.STATE_MACHINE_SAFETY,
          "%s restores a snapshot of %s, which no replica has applied".formatted(node, at));
    }
    equalAt(node, at.index(), stateHash);
  }

  private void equalAt(NodeId node, long index, byte[] stateHash) {
    Hash known = hashes.putIfAbsent(index, new Hash(stateHash, node));
    if (known != null && !Arrays.equals(known.stateHash, stateHash)) {
      throw new Violation(
          Oracle.EQUAL_STATE,
          "after entry %d the state of %s hashes to %s, that of %s to %s"
              .formatted(index, node, hex(stateHash), known.firstAt, hex(known.stateHash)));
    }
  }

  private void applied(NodeId node, Entry entry, Outcome outcome) {
    long index = entry.id().index();
    int payloadHash = entry.payload().hashCode();
    long outcomeHash = entry.kind() == EntryKind.COMMAND ? hashOf(outcome) : 0;
    if (index > entries.size()) {
      first(node, entry, outcome, new Applied(entry.id(), payloadHash, outcomeHash, null, node));
      return;
    }
    Applied known = entries.get((int) index - 1);
    if (!known.id.equals(entry.id()) || known.payloadHash != payloadHash) {
      throw new Violation(
          Oracle.STATE_MACHINE_SAFETY,
          "%s applies %s at index %d, but %s applied %s there"
              .formatted(node, entry.id(), index, known.firstAt, known.id));
    }
    if (known.outcomeHash != outcomeHash) {
      throw new Violation(
          Oracle.EQUAL_STATE,
          "%s applies entry %s with outcome %s, but %s had a different one"
              .formatted(node, entry.id(), Describe.of(outcome), known.firstAt));
    }
  }

  private void first(NodeId node, Entry entry, Outcome outcome, Applied applied) {
    long index = entry.id().index();
    if (index != entries.size() + 1) {
      throw new Violation(
          Oracle.STATE_MACHINE_SAFETY,
          "%s applies %s, but no replica has applied the entry before it"
              .formatted(node, entry.id()));
    }
    stampedBy(entry);
    if (entry.kind() == EntryKind.MEMBERSHIP) {
      membership = MembershipCodec.decode(entry.payload());
      evictions.applied(membership);
      members.applied(membership);
    }
    if (judge != null) {
      judge.accept(entry, outcome);
      entries.add(applied);
      return;
    }
    if (entry.kind() != EntryKind.COMMAND) {
      outcomes.pass(entry);
      timeline.applied(entry, outcomes.revision());
      entries.add(applied);
      return;
    }
    ByteBuffer payload = entry.payload().duplicate();
    Request request = RequestCodec.decode(payload);
    int level = featureLevel();
    boolean isTooEarly = level < levelOfFounders && levelOfFounders <= FeatureLevel.newest();
    if (isTooEarly || request.command().featureLevel() > level) {
      throw new Violation(
          Oracle.FEATURE_LEVEL,
          "%s applies %s at feature level %d".formatted(node, Describe.of(request), level));
    }
    long revisionBefore = outcomes.revision();
    boolean isExpiry = request.command() instanceof Command.ExpireLeases;
    List<Long> leases = mayEnd(request.command()).filter(outcomes::hasLease).toList();
    outcomes.compare(entry, request, outcome);
    revisionBefore = Math.max(revisionBefore, outcomes.lastGap());
    List<Long> ended = leases.stream().filter(lease -> !outcomes.hasLease(lease)).toList();
    if (isExpiry && !leases.isEmpty()) {
      holders.expired(ended);
    }
    timeline.applied(entry, outcomes.revision());
    tokenEnds.applied(outcomes::fence, outcomes.revision());
    claims.check();
    if (outcomes.revision() > revisionBefore) {
      tookEffect(index, request.command(), outcome);
      changes.applied(revisionBefore + 1, request.command(), outcome);
    }
    long endRevision = revisionBefore + (changes.at(revisionBefore + 1) == null ? 1 : 2);
    changes.leasesEnded(endRevision, entry.hlc(), ended);
    entries.add(new Applied(applied.id, applied.payloadHash, applied.outcomeHash, request, node));
  }

  /** The leases that a command may end. */
  private static Stream<Long> mayEnd(Command command) {
    return switch (command) {
      case Command.ExpireLeases(_, var expiring) -> expiring.stream().map(Command.Expiring::lease);
      case Command.RevokeLease(var lease, _) -> Stream.of(lease);
      case Command.Txn txn -> Stream.of(txn.endLease());
      case Command.RevokeLeases(var leases) -> leases.stream().distinct();
      default -> Stream.empty();
    };
  }

  /** The timestamps of one proposer rise, even across its restarts. */
  private void stampedBy(Entry entry) {
    NodeId proposer = elections.leaderOf(entry.id().term());
    if (proposer == null) {
      return;
    }
    Long before = lastHlcOf.put(proposer, entry.hlc());
    if (before != null && Long.compareUnsigned(before, entry.hlc()) >= 0) {
      throw new Violation(
          Oracle.TIMESTAMP_ORDER,
          "%s stamped entry %s with %d, but an earlier one with %d"
              .formatted(proposer, entry.id(), entry.hlc(), before));
    }
  }

  private void tookEffect(long index, Command command, Outcome outcome) {
    switch (command) {
      case Command.Put put -> wrote(index, nameOf(put.value()));
      case Command.Txn txn when outcome instanceof Outcome.TxnDone done -> {
        for (Step step : StepsThatRan.of(txn, done).steps()) {
          if (step instanceof Step.Put(var key, var value, _, _) && value != null) {
            // The value of a lock's key is its holder's name. There, the key is what is unique.
            wrote(index, nameOf(nameOf(key).startsWith(Claims.ETCD_LOCK) ? key : value));
          }
        }
      }
      default -> {}
    }
  }

  /** The unique part of a value; large values continue after a dot. */
  private static String nameOf(byte[] value) {
    int end = 0;
    while (end < value.length && value[end] != '.') {
      end++;
    }
    return new String(value, 0, end, StandardCharsets.ISO_8859_1);
  }

  private void wrote(long index, String value) {
    String refusal = refusedValues.get(value);
    if (refusal != null) {
      throw refusedIsApplied(value, "entry " + index, refusal);
    }
    Long before = revisionOfValue.putIfAbsent(value, outcomes.revision());
    if (before != null && before != outcomes.revision()) {
      throw new Violation(
          Oracle.EXACTLY_ONCE,
          "entry %d writes %s at revision %d, but it was already written at revision %d"
              .formatted(index, value, outcomes.revision(), before));
    }
  }

  /** A client learned that its write of this value was refused. */
  public void refused(String value, String told) {
    refusedValues.put(value, told);
    Long atRevision = revisionOfValue.get(value);
    if (atRevision != null) {
      throw refusedIsApplied(value, "revision " + atRevision, told);
    }
  }

  private static Violation refusedIsApplied(String value, String at, String told) {
    return new Violation(
        Oracle.CERTAIN_REFUSAL,
        "the write of %s was refused (%s), but it is applied (%s)".formatted(value, told, at));
  }

  /** A client learned that its write of this value succeeded. */
  public void acknowledged(String value, long atRevision) {
    Long known = revisionOfValue.get(value);
    if (known == null || known != atRevision) {
      throw new Violation(
          Oracle.ACKNOWLEDGED_WRITES,
          "the write of %s was acknowledged at revision %d, but it is %s"
              .formatted(value, atRevision, known == null ? "not applied" : "at " + known));
    }
  }

  /** Checks that a read returned the state of the revision that it names. */
  public void read(Query query, Query.Answer answer) {
    String wrong =
        switch (answer) {
          case Query.Answer.Got(var found, var revision) ->
              outcomes.isRight(revisionSeen(query.at(), revision), query, answer)
                  ? null
                  : "it returned " + found;
          case Query.Answer.Ranged(var result, var revision) ->
              outcomes.isRight(revisionSeen(query.at(), revision), query, answer)
                  ? null
                  : "it returned " + result.pairs().size() + " pairs";
          case Query.Answer.Transacted(var root) ->
              outcomes.isRight(root.revision(), query, answer) ? null : "it returned " + root;
          case Query.Answer.Refused(Outcome.RevisionCompacted(var compacted)) ->
              (compacted <= outcomes.compactedRevision() && isBefore(query, compacted))
                      || (query.at() instanceof Query.At.Revision(var at) && hasSkipped(at))
                  ? null
                  : "nothing was compacted there";
          // A replica that is behind does not know the revision yet.
          case Query.Answer.Refused(Outcome.Invalid _) ->
              query.at() instanceof Query.At.Revision ? null : "it was invalid";
          case Query.Answer.Refused(var reason) -> "it was refused: " + reason;
          case Query.Answer.FenceChecked _,
              Query.Answer.FencesListed _,
              Query.Answer.LastChanged _,
              Query.Answer.FenceRemembered _ ->
              null;
        };
    if (wrong != null) {
      throw new Violation(Oracle.STATE_MODEL, Describe.of(query) + ": " + wrong);
    }
    long asOf = query.asOfHlc();
    if (asOf != 0 && answer instanceof Query.Answer.Got(_, var revision)) {
      timeline.answered(asOf, revision);
    } else if (asOf != 0 && answer instanceof Query.Answer.Ranged(_, var revision)) {
      timeline.answered(asOf, revision);
    }
  }

  /** What applications believe about their locks. */
  public Claims claims() {
    return claims;
  }

  /** The evictions in the applied configurations. */
  public LoggedEvictions evictions() {
    return evictions;
  }

  /** The named members in the applied configurations. */
  public LoggedMembers members() {
    return members;
  }

  /** When tokens ended. */
  public TokenEnds tokenEnds() {
    return tokenEnds;
  }

  /** The timestamp of the last entry that any replica has applied. */
  public long lastHlc() {
    return timeline.lastHlc();
  }

  private static boolean isBefore(Query query, long compacted) {
    return !(query.at() instanceof Query.At.Revision(var revision)) || revision < compacted;
  }

  private static long revisionSeen(Query.At at, long newest) {
    return at instanceof Query.At.Revision(var revision) ? revision : newest;
  }

  private static long hashOf(Outcome outcome) {
    byte[] bytes = OutcomeCodec.encode(outcome);
    long hash = 0xCBF29CE484222325L;
    for (byte each : bytes) {
      hash = (hash ^ each) * 0x100000001B3L;
    }
    return hash;
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
