package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.SeededRandom;
import dev.palisade.raft.detect.SwimMessage.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Membership as one member sees it, by SWIM (Das et al., DSN 2002) with the extensions of Lifeguard
 * (Dadgar et al., DSN 2018). In each period it pings one member. If no answer comes, it asks a few
 * others to ping; if that fails too, the member is suspected, and may refute this. News travels
 * with the pings. So the load of a member does not depend on their number.
 *
 * <p>Lifeguard: a member that misses answers doubts itself first, and waits longer; a suspicion
 * ends sooner the more members confirm it; a suspected member learns it with the next ping.
 *
 * <p>It shows who seems to live, and decides nothing. Not thread-safe.
 */
public final class Swim {
  /**
   * The settings of a member.
   *
   * @param periodNanos between two pings
   * @param timeoutNanos until others are asked to ping
   * @param helpers how many of them
   * @param hasLifeguard whether to use the extensions
   */
  public record Settings(long periodNanos, long timeoutNanos, int helpers, boolean hasLifeguard) {
    /** As HashiCorp's memberlist has them for a local network. */
    public static final Settings DEFAULT = new Settings(1_000_000_000L, 500_000_000L, 3, true);
  }

  /** A message to send. */
  public record Outgoing(NodeId to, SwimMessage message) {}

  /** A ping without an answer so far. */
  private static final class Probe {
    final NodeId target;
    final long number;
    final long helpNanos;
    final long endNanos;
    boolean isHelpAsked;
    boolean isAnswered;
    int missingRefusals;

    Probe(NodeId target, long number, long helpNanos, long endNanos) {
      this.target = target;
      this.number = number;
      this.helpNanos = helpNanos;
      this.endNanos = endNanos;
    }
  }

  /** A ping for another member. */
  private record Errand(NodeId asker, long askersNumber, long refuseNanos) {}

  private static final int MOST_DOUBT = 8;
  private static final int MOST_ERRANDS = 256;

  private final NodeId self;
  private final Settings settings;
  private final SwimView view;
  private final TreeMap<Long, Errand> errands = new TreeMap<>();
  private final List<NodeId> round = new ArrayList<>();

  /** For the members whose last answer came through another one, that one. */
  private final TreeMap<NodeId, NodeId> helpers = new TreeMap<>();

  private final SeededRandom random;
  private long number;
  private int doubt;
  private @Nullable Probe probe;

  public Swim(NodeId self, Settings settings, long seed) {
    this.self = self;
    this.settings = settings;
    random = new SeededRandom(seed);
    view = new SwimView(self, settings);
  }

  /** These are members as well; they count as alive. */
  public void join(Collection<NodeId> members) {
    members.forEach(view::join);
  }

  /** These are all members, whatever others say. */
  public void keepOnly(Collection<NodeId> members) {
    view.keepOnly(members);
    helpers.entrySet().removeIf(each -> !view.has(each.getKey()) || !view.has(each.getValue()));
  }

  /** The others, ascending. */
  public List<Reach> reach() {
    List<Reach> all = new ArrayList<>();
    view.states().forEach((node, state) -> all.add(new Reach(node, state, helpers.get(node))));
    return all;
  }

  /** Something else arrived from a member. If it is accused, a ping lets it refute that. */
  public List<Outgoing> heard(NodeId from) {
    return view.isAccused(from)
        ? List.of(new Outgoing(from, new SwimMessage.Ping(++number, view.news(from))))
        : List.of();
  }

  /** The others and their states. */
  public SortedMap<NodeId, State> states() {
    return view.states();
  }

  /** How much this member doubts itself, 0 to 8; it waits longer by this factor. */
  public int doubt() {
    return doubt;
  }

  /** Runs what is due. Call it several times a second. */
  public List<Outgoing> tick(long nowNanos) {
    List<Outgoing> out = new ArrayList<>();
    view.expire(nowNanos);
    refuse(out, nowNanos);
    Probe current = probe;
    if (current != null && nowNanos - current.endNanos < 0) {
      boolean isLate = !current.isAnswered && nowNanos - current.helpNanos >= 0;
      if (isLate && !current.isHelpAsked) {
        askForHelp(current, out);
      }
      return out;
    }
    if (current != null && !current.isAnswered) {
      helpers.remove(current.target);
      if (settings.hasLifeguard() && view.isLiving(current.target)) {
        doubt(1 + current.missingRefusals);
      }
      view.suspect(current.target, self, nowNanos);
    }
    probe = begin(out, nowNanos);
    return out;
  }

  /** A message arrived. */
  public List<Outgoing> received(NodeId from, SwimMessage message, long nowNanos) {
    List<Outgoing> out = new ArrayList<>();
    if (view.learn(message.updates(), nowNanos) && settings.hasLifeguard()) {
      doubt(1); // It was suspected, perhaps because it is slow.
    }
    switch (message) {
      case SwimMessage.Ping(var asked, _) ->
          out.add(new Outgoing(from, new SwimMessage.Answer(asked, view.news(from))));
      case SwimMessage.PingFor(_, var target, _)
          when !view.has(target) || errands.size() >= MOST_ERRANDS -> {}
      case SwimMessage.PingFor(var asked, var target, _) -> {
        long own = ++number;
        errands.put(own, new Errand(from, asked, nowNanos + settings.timeoutNanos() * 4 / 5));
        out.add(new Outgoing(target, new SwimMessage.Ping(own, view.news(target))));
      }
      case SwimMessage.Answer(var answered, _) -> answered(from, answered, out);
      case SwimMessage.Refusal(var refused, _) -> {
        Probe current = probe;
        if (current != null && current.number == refused) {
          current.missingRefusals = Math.max(0, current.missingRefusals - 1);
        }
      }
    }
    return out;
  }

  private void answered(NodeId from, long answered, List<Outgoing> out) {
    Probe current = probe;
    if (current != null && current.number == answered) {
      if (from.equals(current.target)) {
        helpers.remove(from);
      } else if (!current.isAnswered) {
        helpers.put(current.target, from);
      }
      doubt(-1);
      current.isAnswered = true;
    }
    Errand errand = errands.remove(answered);
    if (errand != null) {
      out.add(
          new Outgoing(
              errand.asker, new SwimMessage.Answer(errand.askersNumber, view.news(errand.asker))));
    }
  }

  private @Nullable Probe begin(List<Outgoing> out, long nowNanos) {
    NodeId target = next();
    if (target == null) {
      return null;
    }
    long patience = settings.hasLifeguard() ? 1 + doubt : 1;
    long own = ++number;
    out.add(new Outgoing(target, new SwimMessage.Ping(own, view.news(target))));
    return new Probe(
        target,
        own,
        nowNanos + patience * settings.timeoutNanos(),
        nowNanos + patience * settings.periodNanos());
  }

  private void askForHelp(Probe current, List<Outgoing> out) {
    current.isHelpAsked = true;
    List<NodeId> others = new ArrayList<>(view.living());
    others.remove(current.target);
    for (int i = 0; i < settings.helpers() && !others.isEmpty(); i++) {
      NodeId helper = others.remove((int) random.below(others.size()));
      current.missingRefusals += settings.hasLifeguard() ? 1 : 0;
      out.add(
          new Outgoing(
              helper, new SwimMessage.PingFor(current.number, current.target, view.news(helper))));
    }
  }

  /** Tells those who asked for a ping that this member lives, though the target does not answer. */
  private void refuse(List<Outgoing> out, long nowNanos) {
    errands
        .entrySet()
        .removeIf(
            each -> {
              Errand errand = each.getValue();
              boolean isOver = nowNanos - errand.refuseNanos >= 0;
              if (isOver && settings.hasLifeguard()) {
                out.add(
                    new Outgoing(
                        errand.asker,
                        new SwimMessage.Refusal(errand.askersNumber, view.news(errand.asker))));
              }
              return isOver;
            });
  }

  /** Each member once in a round, in random order; dead ones too, since they may return. */
  private @Nullable NodeId next() {
    for (int rounds = 0; rounds < 2; rounds++) {
      while (!round.isEmpty()) {
        NodeId target = round.removeLast();
        if (view.has(target)) {
          return target;
        }
      }
      round.addAll(view.states().keySet());
      for (int i = round.size() - 1; i > 0; i--) {
        int other = (int) random.below(i + 1);
        NodeId swapped = round.get(i);
        round.set(i, round.get(other));
        round.set(other, swapped);
      }
    }
    return null;
  }

  private void doubt(int more) {
    doubt = Math.clamp((long) doubt + more, 0, MOST_DOUBT);
  }
}
