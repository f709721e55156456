package dev.palisade.raft.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.SwimMessage.State;
import dev.palisade.raft.detect.SwimMessage.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SwimTest {
  private static final long TICK = 500_000_000;

  private record Flight(int from, Swim.Outgoing message) {}

  private List<Swim> members = List.of();
  private Predicate<Integer> isSilent = _ -> false;
  private BiPredicate<Integer, Integer> isCut = (_, _) -> false;
  private List<Flight> flights = new ArrayList<>();
  private long[] sent = new long[0];
  private long now;

  @Test
  @Tag("slow")
  void aThousandMembersLearnOfADeadOneWithALoadThatDoesNotDependOnTheirNumber() {
    start(20, true);
    run(20);
    double few = mostMessagesASecond(20);
    start(1_000, true);
    run(10);
    isSilent = member -> member == 7;
    run(70);
    NodeId dead = new NodeId(8);
    long known = members.stream().filter(each -> each.states().get(dead) == State.DEAD).count();
    assertThat(known).isGreaterThanOrEqualTo(999);
    assertThat(members.getFirst().states().values()).filteredOn(State.DEAD::equals).hasSize(1);
    assertThat(mostMessagesASecond(80)).isLessThan(4 * few + 4);
  }

  @Test
  void aMemberThatHearsNothingForAWhileRefutesTheSuspicion() {
    start(5, true);
    run(10);
    isSilent = member -> member == 2;
    run(4);
    assertThat(members.getFirst().states().get(new NodeId(3))).isNotEqualTo(State.DEAD);
    isSilent = _ -> false;
    run(15);
    assertThat(members).allMatch(each -> !each.states().containsValue(State.SUSPECT));
    assertThat(members).allMatch(each -> !each.states().containsValue(State.DEAD));
  }

  @Test
  void othersVouchForAMemberThatOneCannotReach() {
    start(5, new Swim.Settings(8 * TICK, 3 * TICK, 3, false));
    isCut = (from, to) -> from + to == 1;
    for (int second = 0; second < 120; second++) {
      run(1);
      assertThat(members.getFirst().states().values()).containsOnly(State.ALIVE);
    }
  }

  @Test
  void aMemberThatHearsNobodyDoubtsItselfUpToEight() {
    start(5, true);
    isSilent = member -> member == 0;
    run(20);
    assertThat(members.getFirst().doubt()).isEqualTo(8);
    start(5, false);
    isSilent = member -> member == 0;
    run(20);
    assertThat(members.getFirst().doubt()).as("without Lifeguard").isZero();
  }

  @Test
  void aSuspicionEndsSoonerTheMoreMembersConfirmIt() {
    assertThat(List.of(secondsUntilDead(1), secondsUntilDead(2), secondsUntilDead(3)))
        .containsExactly(24, 12, 4);
  }

  private static int secondsUntilDead(int accusers) {
    SwimView view = viewOf(6);
    NodeId suspect = new NodeId(6);
    for (int by = 1; by <= accusers; by++) {
      view.learn(List.of(new Update(suspect, State.SUSPECT, 0, new NodeId(by))), 0);
    }
    int seconds = 0;
    while (view.isLiving(suspect)) {
      view.expire(++seconds * 1_000_000_000L);
    }
    return seconds;
  }

  @Test
  void aMessageCarriesLittleNewsAndEachIsSentOnlyAFewTimes() {
    SwimView view = viewOf(50);
    for (int id = 10; id < 40; id++) {
      view.learn(List.of(new Update(new NodeId(id), State.DEAD, 0, new NodeId(2))), 0);
    }
    List<Update> all = new ArrayList<>();
    for (int message = 0; message < 100; message++) {
      List<Update> news = view.news(new NodeId(2));
      assertThat(news).hasSizeLessThanOrEqualTo(SwimMessage.MOST_UPDATES);
      all.addAll(news);
    }
    assertThat(all).hasSize(30 * 8);
  }

  private static SwimView viewOf(int members) {
    SwimView view = new SwimView(new NodeId(1), Swim.Settings.DEFAULT);
    for (int id = 1; id <= members; id++) {
      view.join(new NodeId(id));
    }
    return view;
  }

  private void start(int count, boolean hasLifeguard) {
    start(count, new Swim.Settings(1_000_000_000L, 500_000_000L, 3, hasLifeguard));
  }

  private void start(int count, Swim.Settings settings) {
    List<NodeId> ids = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      ids.add(new NodeId(id));
    }
    members = ids.stream().map(id -> new Swim(id, settings, id.value())).toList();
    members.forEach(member -> member.join(ids));
    sent = new long[count];
    flights = new ArrayList<>();
    isSilent = _ -> false;
  }

  private void run(int seconds) {
    for (long end = now + seconds * 1_000_000_000L; now < end; now += TICK) {
      List<Flight> arriving = flights;
      flights = new ArrayList<>();
      for (Flight flight : arriving) {
        int to = flight.message.to().value() - 1;
        if (!isSilent.test(to) && !isSilent.test(flight.from) && !isCut.test(flight.from, to)) {
          NodeId from = new NodeId(flight.from + 1);
          send(to, members.get(to).received(from, flight.message.message(), now));
        }
      }
      for (int member = 0; member < members.size(); member++) {
        send(member, members.get(member).tick(now));
      }
    }
  }

  private void send(int from, List<Swim.Outgoing> messages) {
    sent[from] += messages.size();
    messages.forEach(message -> flights.add(new Flight(from, message)));
  }

  private double mostMessagesASecond(int seconds) {
    long most = 0;
    for (long each : sent) {
      most = Math.max(most, each);
    }
    return (double) most / seconds;
  }
}
