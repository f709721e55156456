package dev.palisade.raft.detect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.LinkErrors.Cause;
import dev.palisade.raft.detect.Verdict.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** Failures that beats do not show. */
class RequestEvidenceTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  private final Ring ring = new Ring(3).run(70);

  @Test
  void aFollowerThatAcknowledgesLateIsNamedUnlessAllDo() {
    ring.members.forEach(node -> ring.acknowledgeMicros.put(node, 300_000L));
    assertThat(ring.run(10).verdicts(2)).isEmpty();
    ring.acknowledgeMicros.remove(N2);
    assertThat(ring.run(5).verdicts(2))
        .extracting(Verdict::kind, Verdict::node, Verdict::observers)
        .containsExactly(tuple(Kind.REPLICATION, N3, List.of(N1)));
  }

  @Test
  void lateAcknowledgementsThatASlowDiskExplainsAreNoSecondFailure() {
    ring.acknowledgeMicros.put(N3, 300_000L);
    ring.writeMicros.put(N3, 300_000L);
    assertThat(ring.run(10).verdicts(1)).extracting(Verdict::kind).containsExactly(Kind.DISK);
  }

  @Test
  void lateAcknowledgementsOverALinkWithSomeLateBeatsDoNotAccuseTheFollower() {
    ring.weather =
        (from, to, number) -> from.equals(N1) && to.equals(N3) && number % 10 == 0 ? 90 : 1;
    ring.run(10).acknowledgeMicros.put(N3, 300_000L);
    assertThat(ring.run(10).verdicts(2)).isEmpty();
  }

  @Test
  void connectionsThatKeepFailingAreNamedAlthoughAllBeatsArrive() {
    ring.failing = (from, to) -> from.equals(N2) && to.equals(N3) ? Cause.OTHER : null;
    assertThat(ring.run(3).verdicts(1))
        .extracting(Verdict::kind, Verdict::node, Verdict::to)
        .containsExactly(tuple(Kind.LINK, N2, N3));
    ring.failing = (_, _) -> null;
    assertThat(ring.run(10).verdicts(1)).isEmpty();
  }

  @Test
  void theVerdictOnASilentNodeSaysWhyConnectionsFail() {
    ring.paused.add(N3);
    ring.failing = (_, to) -> to.equals(N3) ? Cause.TLS : null;
    assertThat(ring.run(3).verdicts(2))
        .singleElement()
        .extracting(Verdict::sentence, InstanceOfAssertFactories.STRING)
        .startsWith("n3 is silent: ")
        .endsWith("; from n1 to n3, the TLS handshake fails");
  }

  @Test
  void aNodeThatStartsBeforeItsPeerAccusesNoLink() {
    Ring starting = new Ring(3);
    starting.weather = (from, to, _) -> from.equals(N2) && to.equals(N1) ? -1 : 1;
    starting.failing = (from, to) -> from.equals(N1) && to.equals(N2) ? Cause.REFUSED : null;
    assertThat(starting.run(4).verdicts(3)).isEmpty();
  }

  @Test
  void errorsWithAProcessDoNotCountAgainstTheNextOne() {
    RequestWatch watch = new RequestWatch();
    Sample.Peer refused = new Sample.Peer(Sample.Work.NONE, 0, new LinkErrors(9, Cause.REFUSED));
    assertThat(watch.next(refused).errors().count()).isEqualTo(9);
    watch.restarted();
    assertThat(watch.next(refused).errors()).isEqualTo(LinkErrors.NONE);
  }

  @Test
  void aLeaderWhoseCanaryFailsTwiceHandsOver() {
    ring.of(N1).canariesFailed(1);
    assertThat(ring.run(5).handedOverTo).isEmpty();
    ring.of(N1).canariesFailed(2);
    assertThat(ring.run(2).handedOverTo).containsExactly(N2);
    assertThat(ring.verdicts(3)).extracting(Verdict::kind).containsExactly(Kind.CANARY);
  }

  @Test
  void aLeaderStaysIfTheCanariesOfMostNodesFail() {
    ring.of(N1).canariesFailed(5);
    ring.of(N2).canariesFailed(5);
    assertThat(ring.run(10).verdicts(3)).isEmpty();
    assertThat(ring.handedOverTo).isEmpty();
  }

  @Test
  void aGrowingQueueConfirmsALeadersSlowDiskSooner() {
    Ring growing = new Ring(3).run(70);
    AtomicLong entries = new AtomicLong();
    growing.queued = () -> entries.addAndGet(100);
    for (Ring each : List.of(ring, growing)) {
      each.writeMicros.put(N1, 100_000L);
      each.run(1.5);
    }
    assertThat(ring.verdicts(1)).isEmpty();
    assertThat(growing.verdicts(1))
        .singleElement()
        .matches(each -> each.sentence().contains("its queue has grown to "));
  }

  @Test
  void applyingIsNotSlowJustBecauseBatchesGrow() {
    WorkWatch watch = new WorkWatch();
    Report.Duration idle = watch.nextBySize(new Sample.Work(10, 100, 10 * 200_000, 0));
    Report.Duration busy = watch.nextBySize(new Sample.Work(20, 30_100, 10 * 60_200_000L, 0));
    assertThat(busy.micros()).isEqualTo(300 * idle.micros()).isEqualTo(busy.usualMicros());
    Report.Duration slow = watch.nextBySize(new Sample.Work(30, 30_200, 10 * 120_200_000L, 0));
    assertThat(slow.micros()).isGreaterThan(100 * slow.usualMicros());
  }

  @Test
  void starvedNodesMayMissMoreCanaries() {
    assertThat(findingsWhileStarved(2)).isEmpty();
    assertThat(findingsWhileStarved(8)).extracting(Finding::kind).containsExactly(Kind.CANARY);
  }

  private List<Finding> findingsWhileStarved(int missedByLeader) {
    Report.Duration none = Report.Duration.NONE;
    TreeMap<NodeId, Report> reports = new TreeMap<>();
    for (NodeId node : ring.members) {
      boolean leads = node.equals(N1);
      Report.Vitals vitals =
          new Report.Vitals(
              leads, none, none, none, 0, Report.Queue.EMPTY, leads ? missedByLeader : 0, 50_000);
      reports.put(node, new Report(node, 1, vitals, List.of()));
    }
    List<Finding> findings = new ArrayList<>();
    new RequestEvidence(reports.size(), reports, findings).find();
    return findings;
  }
}
