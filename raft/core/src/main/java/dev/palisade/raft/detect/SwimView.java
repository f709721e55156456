package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.SwimMessage.State;
import dev.palisade.raft.detect.SwimMessage.Update;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What one member of {@link Swim} knows about the others, and which news it still spreads. */
final class SwimView {
  private static final int SUSPICION_PERIODS = 4;

  /** With no confirmation, Lifeguard waits this many times longer. */
  private static final int LONGEST = 6;

  /** This many confirmations end a suspicion as soon as possible. */
  private static final int CONFIRMATIONS = 2;

  private static final int SENT_TIMES = 4;

  private static final class Member {
    State state = State.ALIVE;
    long incarnation;
    long suspectedNanos;
    List<NodeId> accusers = List.of();

    boolean addAccuser(NodeId accuser) {
      if (accusers.size() > CONFIRMATIONS || accusers.contains(accuser)) {
        return false;
      }
      List<NodeId> more = new ArrayList<>(accusers);
      more.add(accuser);
      accusers = List.copyOf(more);
      return true;
    }
  }

  private static final class News {
    final Update update;
    int sent;

    News(Update update) {
      this.update = update;
    }
  }

  private final NodeId self;
  private final Swim.Settings settings;
  private final TreeMap<NodeId, Member> members = new TreeMap<>();
  private final TreeMap<NodeId, News> news = new TreeMap<>();
  private final TreeSet<NodeId> suspects = new TreeSet<>();
  private long incarnation;

  /** Whether news of an unknown node makes it a member. */
  private boolean isOpen = true;

  SwimView(NodeId self, Swim.Settings settings) {
    this.self = self;
    this.settings = settings;
  }

  void join(NodeId member) {
    if (!member.equals(self)) {
      members.computeIfAbsent(member, _ -> new Member());
    }
  }

  void keepOnly(Collection<NodeId> all) {
    isOpen = false;
    members.keySet().retainAll(all);
    news.keySet().retainAll(all);
    suspects.retainAll(all);
    all.forEach(this::join);
  }

  boolean has(NodeId node) {
    return members.containsKey(node);
  }

  boolean isAccused(NodeId node) {
    return accusationOf(node) != null;
  }

  SortedMap<NodeId, State> states() {
    TreeMap<NodeId, State> states = new TreeMap<>();
    members.forEach((node, member) -> states.put(node, member.state));
    return states;
  }

  boolean isLiving(NodeId node) {
    Member member = members.get(node);
    return member != null && member.state != State.DEAD;
  }

  List<NodeId> living() {
    return members.keySet().stream().filter(this::isLiving).toList();
  }

  /** This member found no answer of another. */
  void suspect(NodeId node, NodeId by, long nowNanos) {
    Member member = members.get(node);
    if (member != null && member.state != State.DEAD) {
      suspect(new Update(node, State.SUSPECT, member.incarnation, by), member, nowNanos);
    }
  }

  /** Takes news of others; returns whether this member itself was accused, which it refutes. */
  boolean learn(List<Update> updates, long nowNanos) {
    boolean wasAccused = false;
    for (Update update : updates) {
      if (update.member().equals(self)) {
        wasAccused |= update.state() != State.ALIVE && refute(update);
        continue;
      }
      if (!isOpen && !has(update.member())) {
        continue;
      }
      Member member = members.computeIfAbsent(update.member(), _ -> new Member());
      switch (update.state()) {
        case ALIVE -> {
          if (update.incarnation() - member.incarnation > 0) {
            change(member, update);
          }
        }
        case SUSPECT -> {
          if (member.state != State.DEAD && update.incarnation() - member.incarnation >= 0) {
            suspect(update, member, nowNanos);
          }
        }
        case DEAD -> {
          if (member.state != State.DEAD && update.incarnation() - member.incarnation >= 0) {
            change(member, update);
          }
        }
      }
    }
    return wasAccused;
  }

  /** Returns whether the accusation is new. The sender of an old one missed the answer. */
  private boolean refute(Update accusation) {
    boolean isNew = !ReportBook.isNewer(incarnation, accusation.incarnation());
    incarnation = isNew ? accusation.incarnation() + 1 : incarnation;
    spread(new Update(self, State.ALIVE, incarnation, self));
    return isNew;
  }

  private void suspect(Update update, Member member, long nowNanos) {
    boolean isKnown = member.state == State.SUSPECT && member.incarnation == update.incarnation();
    if (!isKnown) {
      change(member, update);
      member.suspectedNanos = nowNanos;
      member.accusers = List.of(update.by());
    } else if (member.addAccuser(update.by())) {
      spread(update);
    }
  }

  private void change(Member member, Update update) {
    member.state = update.state();
    member.incarnation = update.incarnation();
    member.accusers = List.of();
    if (update.state() == State.SUSPECT) {
      suspects.add(update.member());
    } else {
      suspects.remove(update.member());
    }
    spread(update);
  }

  private void spread(Update update) {
    news.put(update.member(), new News(update));
  }

  /** Suspicions that lasted too long: these members count as dead. */
  void expire(long nowNanos) {
    for (NodeId node : List.copyOf(suspects)) {
      Member member = members.get(node);
      if (member != null && nowNanos - member.suspectedNanos >= patienceNanos(member)) {
        change(member, new Update(node, State.DEAD, member.incarnation, self));
      }
    }
  }

  private long patienceNanos(Member member) {
    double periods = SUSPICION_PERIODS * Math.max(1, StrictMath.log10(1 + members.size()));
    double shortest = periods * settings.periodNanos();
    if (!settings.hasLifeguard() || members.size() <= CONFIRMATIONS) {
      return (long) shortest;
    }
    double longest = LONGEST * shortest;
    double confirmed = StrictMath.log(member.accusers.size()) / StrictMath.log(CONFIRMATIONS + 1.0);
    return (long) Math.max(shortest, longest - (longest - shortest) * confirmed);
  }

  /** The news for the next message to this member; those that were sent least come first. */
  List<Update> news(NodeId to) {
    List<Update> chosen = new ArrayList<>();
    Update accusation = settings.hasLifeguard() ? accusationOf(to) : null;
    if (accusation != null) {
      chosen.add(accusation);
    }
    int times = (int) (SENT_TIMES * Math.ceil(StrictMath.log10(2.0 + members.size())));
    news.values().stream()
        .filter(each -> !each.update.equals(accusation))
        .sorted(Comparator.comparingInt(each -> each.sent))
        .limit(SwimMessage.MOST_UPDATES - chosen.size())
        .toList()
        .forEach(
            each -> {
              chosen.add(each.update);
              each.sent++;
            });
    news.values().removeIf(each -> each.sent >= times);
    return chosen;
  }

  private @Nullable Update accusationOf(NodeId node) {
    Member member = members.get(node);
    return member == null || member.state == State.ALIVE
        ? null
        : new Update(
            node,
            member.state,
            member.incarnation,
            member.accusers.isEmpty() ? self : member.accusers.getFirst());
  }
}
