package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.cluster.Preloaded.Disk;
import dev.palisade.harness.net.Impairment;
import dev.palisade.harness.net.Link;
import dev.palisade.harness.net.Net;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;

/**
 * Partial failures with fixed sizes, for trials of the failure detectors. Unlike a {@link Fault} of
 * the schedule, each hits the node or the link that its caller chooses.
 */
public enum PartialFault {
  SLOW_DISK("each sync takes 100 ms longer"),
  STALLING_DISK("the disk stalls for 0.2 to 5 s, again and again"),
  FULL_DISK("the disk is full"),
  SLOW_CPU("a process runs for 5 to 33 % of the time"),
  PAUSES("pauses of 200 to 600 ms every second or two"),
  LOSSY_NETWORK("30 % of the packets from and to a node are lost"),
  LOSSY_LINK("30 % of the packets from one node to another are lost"),
  CUT_LINK("no packet from one node to another arrives"),
  SLOW_LINK("packets from one node to another take 150 ms longer"),
  FLAPPING("a node is cut off for 0.3 to 2 s, again and again"),
  CLOCK_AHEAD("a clock is 700 ms ahead"),
  CLOCK_DRIFT("a clock runs 500 ppm too fast"),
  CLOCK_STEP("a clock jumps by an hour"),
  HEARTBEATS_ONLY("only small packets, such as heartbeats, pass from and to a node"),
  SLOW_ENTRIES("each connection to a follower carries only 20 kB/s"),
  TLS("a node restarts with a certificate of another CA"),
  DNS("a node restarts and cannot resolve the names of its peers"),
  /** Unlike {@link #SLOW_DISK}, it is slower than any wait for a processor can explain. */
  VERY_SLOW_DISK("each sync takes 500 ms longer");

  /** Nodes that can be given a broken configuration for their next start. */
  public interface Configuration {
    /** Sets whether this node's certificate or its DNS is broken. */
    void setBroken(int node, boolean isBroken);
  }

  private static final int DRIFT_PPM = 500;

  /** The nodes forget a drift when they see the clock being set, which needs a step like this. */
  private static final long SET_MILLIS = 100;

  private final String sentence;

  PartialFault(String sentence) {
    this.sentence = sentence;
  }

  /** What happens, in words. */
  public String sentence() {
    return sentence;
  }

  /** Whether a link fails, and not a node. */
  public boolean isOfLink() {
    return this == LOSSY_LINK || this == CUT_LINK || this == SLOW_LINK;
  }

  /** Whether it needs a network whose links can be impaired. */
  public boolean impairsLinks() {
    return isOfLink()
        || Set.of(LOSSY_NETWORK, FLAPPING, HEARTBEATS_ONLY, SLOW_ENTRIES).contains(this);
  }

  /** The libraries that nodes must have been started with. */
  public Set<Preload> preloads() {
    return switch (this) {
      case SLOW_DISK, VERY_SLOW_DISK, STALLING_DISK, FULL_DISK -> Set.of(Preload.DISK);
      case CLOCK_AHEAD, CLOCK_DRIFT, CLOCK_STEP -> Set.of(Preload.CLOCK);
      default -> Set.of();
    };
  }

  /**
   * Injects it.
   *
   * @param link the link that fails; if a node fails, it is the link's sender
   * @param configuration used by {@link #TLS} and {@link #DNS}
   */
  public Injection begin(
      Cluster cluster, Link link, Configuration configuration, RandomGenerator rng) {
    int node = link.from();
    List<Integer> others = Victims.others(cluster, List.of(node));
    List<Link> all = Link.between(List.of(node), others);
    return switch (this) {
      case SLOW_DISK -> DiskFaults.set(cluster, node, Disk.SLOW, sentence);
      case VERY_SLOW_DISK -> DiskFaults.set(cluster, node, Disk.SLOWEST, sentence);
      case STALLING_DISK -> DiskFaults.stalling(cluster, node, rng);
      case FULL_DISK -> DiskFaults.set(cluster, node, Disk.FULL, sentence);
      case SLOW_CPU -> ProcessFaults.slowCpu(cluster, node, rng);
      case PAUSES -> ProcessFaults.gcPauses(cluster, node, rng);
      case LOSSY_NETWORK -> impair(cluster, all, new Impairment.Loss(0.3));
      case LOSSY_LINK -> impair(cluster, List.of(link), new Impairment.Loss(0.3));
      case CUT_LINK -> impair(cluster, List.of(link), new Impairment.Cut());
      case SLOW_LINK -> impair(cluster, List.of(link), new Impairment.Delay(150, 0));
      case FLAPPING -> flap(cluster, all, new SplittableRandom(rng.nextLong()));
      case CLOCK_AHEAD -> setClock(cluster, node, 700);
      case CLOCK_DRIFT -> drift(cluster, node);
      case CLOCK_STEP -> setClock(cluster, node, 3_600_000);
      case HEARTBEATS_ONLY -> impair(cluster, all, new Impairment.LargePacketsLost());
      case SLOW_ENTRIES ->
          impair(cluster, Link.oneWay(others, List.of(node)), new Impairment.Bandwidth(20_000));
      case TLS, DNS -> {
        restart(cluster, node, () -> configuration.setBroken(node, true));
        yield Injected.nodes(
            sentence,
            List.of(node),
            () -> restart(cluster, node, () -> configuration.setBroken(node, false)));
      }
    };
  }

  private static void restart(Cluster cluster, int node, Runnable change) {
    cluster.kill(node);
    change.run();
    cluster.start(node);
  }

  private Injection impair(Cluster cluster, List<Link> links, Impairment impairment) {
    return Injected.links(sentence, links, cluster.net().impair(links, impairment)::off);
  }

  private Injection flap(Cluster cluster, List<Link> links, RandomGenerator rng) {
    AtomicReference<Net.Hold> cut = new AtomicReference<>(() -> {});
    Runnable mend = () -> cut.getAndSet(() -> {}).off();
    Repeating flapping =
        Repeating.inTurns(
            "flapping",
            () -> {
              cut.set(cluster.net().impair(links, new Impairment.Cut()));
              return rng.nextLong(300, 2_001);
            },
            () -> {
              mend.run();
              return rng.nextLong(500, 2_001);
            });
    return Injected.links(sentence, links, () -> flapping.stopAnd(mend));
  }

  private Injection setClock(Cluster cluster, int node, long aheadMillis) {
    cluster.preloaded(node).setClock(aheadMillis);
    return Injected.nodes(sentence, List.of(node), () -> cluster.preloaded(node).setClock(0));
  }

  private Injection drift(Cluster cluster, int node) {
    long began = System.nanoTime();
    Repeating drifting =
        Repeating.start(
            "clock-drift",
            () -> {
              long passedMillis = (System.nanoTime() - began) / 1_000_000;
              cluster.preloaded(node).setClock(SET_MILLIS + passedMillis * DRIFT_PPM / 1_000_000);
              return 200;
            });
    return Injected.nodes(
        sentence, List.of(node), () -> drifting.stopAnd(() -> cluster.preloaded(node).setClock(0)));
  }
}
