package dev.palisade.harness.net;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Another network that reports when its links are cut. It reports only what is certain: a cut once
 * it is complete, and its end before the links are rejoined.
 */
public final class RecordingNet implements Net {
  private static final CutListener NOBODY =
      new CutListener() {
        @Override
        public void cut(long number, Collection<Link> links) {}

        @Override
        public void joining(long number) {}
      };

  private final Net net;
  private final AtomicLong cuts = new AtomicLong();
  private volatile CutListener listener = NOBODY;

  /** Takes ownership of a network. */
  public RecordingNet(Net net) {
    this.net = net;
  }

  /** Sets the listener for cuts from now on. */
  public void setListener(CutListener next) {
    listener = next;
  }

  @Override
  public Hold impair(Collection<Link> links, Impairment impairment) {
    Hold hold = net.impair(links, impairment);
    if (!(impairment instanceof Impairment.Cut)) {
      return hold;
    }
    CutListener told = listener;
    long number = cuts.incrementAndGet();
    told.cut(number, List.copyOf(links));
    AtomicBoolean off = new AtomicBoolean();
    return () -> {
      if (off.compareAndSet(false, true)) {
        told.joining(number);
      }
      hold.off();
    };
  }

  @Override
  public long timesHeldUp(Link link) {
    return net.timesHeldUp(link);
  }

  @Override
  public NetKind kind() {
    return net.kind();
  }

  @Override
  public Address client(int node) {
    return net.client(node);
  }

  @Override
  public Address peerBind(int node) {
    return net.peerBind(node);
  }

  @Override
  public Address peerDial(int from, int to) {
    return net.peerDial(from, to);
  }

  @Override
  public Optional<Address> relay(int from) {
    return net.relay(from);
  }

  @Override
  public List<String> inside(int node, List<String> command) {
    return net.inside(node, command);
  }

  @Override
  public List<String> cleanup() {
    return net.cleanup();
  }

  @Override
  public Optional<String> unavailableReason(Class<? extends Impairment> impairment) {
    return net.unavailableReason(impairment);
  }

  @Override
  public Optional<String> resetUnavailableReason() {
    return net.resetUnavailableReason();
  }

  @Override
  public boolean reset(Collection<Link> links) {
    return net.reset(links);
  }

  @Override
  public Optional<Hold> halfOpen(Collection<Link> links) {
    return net.halfOpen(links);
  }

  @Override
  public void close() {
    net.close();
  }
}
