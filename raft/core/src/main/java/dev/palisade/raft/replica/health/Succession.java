package dev.palisade.raft.replica.health;

import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Event.Caution;
import dev.palisade.raft.core.Event.MembershipRequested;
import dev.palisade.raft.core.NamedMembers;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.replica.bootstrap.Applicant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Plans how a leader gives the place of a lost member to an {@link Applicant}. Its caller requests
 * each change as an operator would, so the lost member counts as a voter that does not answer. The
 * next leader goes on from the membership alone. Not thread-safe.
 *
 * <pre>
 *   {1 2 3}  ->  {1 2 3} and the learner 4 at the address of 3  ->  {1 2 4}
 * </pre>
 *
 * <ul>
 *   <li>U1: a member gets a successor, and leaves, only while it is silent.
 *   <li>U2: an id goes to one nonce, once it is committed.
 *   <li>U3: an address has at most one learner, and gets few ids in an hour.
 * </ul>
 */
public final class Succession {
  public static final int MOST_IN_AN_HOUR = 10;

  private static final long SILENT_MILLIS = 3_000;

  /** An applicant asks ten times a second. */
  private static final long APPLICATION_NANOS = 1_000_000_000;

  /**
   * One change.
   *
   * @param name of the member
   * @param nonce gets the id {@code successor}; null if the change adds nobody
   * @param sentence what it does, for the operator
   */
  public record Plan(
      MembershipRequested request,
      String name,
      NodeId successor,
      @Nullable Long nonce,
      String sentence) {}

  private record Application(Applicant applicant, long atNanos) {}

  private final NodeId self;
  private final LossHistory history = new LossHistory();

  /** By the member whose place each wants. */
  private final TreeMap<NodeId, Application> applications = new TreeMap<>();

  private final TreeMap<Long, NodeId> grants = new TreeMap<>();
  private final List<String> obstacles = new ArrayList<>();
  private boolean isChanging;

  public Succession(NodeId self) {
    this.self = self;
  }

  /** The caller has checked that the applicant may speak for its name and address. */
  public void applied(Applicant applicant, Membership now, long nowNanos) {
    now.addresses()
        .forEach(
            (member, address) -> {
              if (applicant.fits(address)
                  && (now.isVoter(member) || NamedMembers.twinOf(now, member).isEmpty())) {
                applications.put(member, new Application(applicant, nowNanos));
              }
            });
  }

  public SortedMap<Long, NodeId> grants() {
    return new TreeMap<>(grants);
  }

  /** The names of the nodes that apply now. */
  public List<String> applicants() {
    return applications.values().stream().map(each -> each.applicant().name()).toList();
  }

  public LossHistory history() {
    return history;
  }

  /** Why the last call of {@link #next} left applicants waiting. */
  public List<String> obstacles() {
    return List.copyOf(obstacles);
  }

  /**
   * The next change; null for none. Call it a few times a second, and {@link #ended} for each plan.
   */
  public @Nullable Plan next(Status status, Membership now, Health health, long nowNanos) {
    history.observe(self, now, nowNanos);
    grants.values().removeIf(now::isRetired);
    applications.keySet().removeIf(each -> !now.isMember(each));
    applications
        .values()
        .removeIf(
            each ->
                nowNanos - each.atNanos() > APPLICATION_NANOS
                    || grants.containsKey(each.applicant().nonce()));
    obstacles.clear();
    if (status.role() != RoleName.LEADER || now.isJoint() || isChanging) {
      return null;
    }
    Plan plan = admission(now, health).or(() -> conclusion(status, now, health)).orElse(null);
    isChanging = plan != null;
    return plan;
  }

  /**
   * @param isDone whether the change is known to be committed
   */
  public void ended(Plan plan, boolean isDone) {
    isChanging = false;
    if (isDone && plan.nonce() != null) { // Keeps U2.
      grants.put(plan.nonce(), plan.successor());
    }
  }

  private Optional<Plan> admission(Membership now, Health health) {
    for (Map.Entry<NodeId, Application> each : applications.entrySet()) {
      Applicant applicant = each.getValue().applicant();
      String obstacle = obstacleOf(each.getKey(), applicant.name(), now, health);
      if (obstacle == null) {
        return Optional.of(admit(applicant, each.getKey(), now));
      }
      obstacles.add("'%s' %s".formatted(applicant.name(), obstacle));
    }
    return Optional.empty();
  }

  private @Nullable String obstacleOf(NodeId lost, String name, Membership now, Health health) {
    NodeId newest = NamedMembers.twinOf(now, lost).orElse(lost);
    if (!isSilent(lost, now, health) || !isSilent(newest, now, health)) { // Keeps U1.
      return "still answers; check the name and the address of the empty node";
    }
    if (history.countOf(name) >= MOST_IN_AN_HOUR) { // Keeps U3.
      return "has lost its data %d times within an hour, and must wait; give it a disk that lasts"
          .formatted(MOST_IN_AN_HOUR);
    }
    return now.retired().size() < Membership.MOST_RETIRED / 2
        ? null
        : "gets no id, because half of all ids are used; remove it, and add it again";
  }

  private static Plan admit(Applicant applicant, NodeId lost, Membership now) {
    NodeId successor = NamedMembers.unusedId(now);
    List<NodeId> learners = new ArrayList<>(now.learners());
    learners.remove(NamedMembers.twinOf(now, lost).orElse(lost)); // Keeps U3.
    learners.add(successor);
    MemberAddress old = Objects.requireNonNull(now.addresses().get(lost));
    MemberProfile profile = Objects.requireNonNull(old.profile());
    MemberAddress address =
        new MemberAddress(
            old.peer(),
            old.client(),
            new MemberProfile(
                applicant.name(),
                profile.peerUrls(),
                profile.clientUrls(),
                now.isVoter(lost) || profile.isAddedAsVoter()));
    Membership target =
        new Membership(now.voters(), List.of(), learners)
            .withAddresses(Collections.singletonMap(successor, address));
    return new Plan(
        request(now, target),
        applicant.name(),
        successor,
        applicant.nonce(),
        "it has started empty, and the learner %s succeeds %s".formatted(successor, lost));
  }

  /**
   * The successor that is furthest comes first; the algorithm refuses it until it has caught up.
   */
  private Optional<Plan> conclusion(Status status, Membership now, Health health) {
    return status.peers().stream()
        .sorted(Comparator.comparingLong(Status.Peer::matchIndex).reversed())
        .map(Status.Peer::node)
        .filter(now.learners()::contains)
        .flatMap(
            each ->
                NamedMembers.twinOf(now, each)
                    .map(old -> conclude(old, each, now, health))
                    .stream())
        .findFirst();
  }

  private @Nullable Plan conclude(NodeId old, NodeId successor, Membership now, Health health) {
    List<NodeId> voters = new ArrayList<>(now.voters());
    List<NodeId> learners = new ArrayList<>(now.learners());
    learners.remove(successor);
    String sentence;
    if (health.hears(successor) && isSilent(old, now, health)) { // Keeps U1.
      voters.replaceAll(each -> each.equals(old) ? successor : each);
      sentence = "%s votes in the place of %s".formatted(successor, old);
    } else if (health.hears(old) && isSilent(successor, now, health)) {
      sentence = "%s is back with its data, so its successor %s leaves".formatted(old, successor);
    } else {
      return null;
    }
    return new Plan(
        request(now, new Membership(voters, List.of(), learners)),
        Objects.requireNonNull(now.profileOf(successor)).name(),
        successor,
        null,
        sentence);
  }

  /** No node passes its reports on, and this one misses it; for a voter, so does a majority. */
  private boolean isSilent(NodeId member, Membership now, Health health) {
    List<NodeId> missing =
        health.reports().stream()
            .filter(
                report ->
                    report.links().stream()
                        .anyMatch(
                            link ->
                                link.peer().equals(member) && link.silentMillis() >= SILENT_MILLIS))
            .map(Report::observer)
            .filter(now::isVoter)
            .toList();
    // In a large cluster, only probes reach some of the learners.
    boolean isMissed =
        missing.contains(self) || (health.linkFrom(member).isEmpty() && health.isSuspected(member));
    return isMissed
        && !health.hears(member)
        && (!now.isVoter(member) || 2 * missing.size() > now.voters().size());
  }

  private static MembershipRequested request(Membership now, Membership target) {
    return new MembershipRequested(now, target, Caution.WAIT_FOR_MAJORITIES);
  }
}
