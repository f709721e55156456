package dev.palisade.kv.server.takeover;

import dev.palisade.kv.migration.rules.TakeoverRules;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.proto.etcd.takeover.FormerMember;
import dev.palisade.proto.etcd.takeover.LogEnd;
import dev.palisade.proto.etcd.takeover.StateCopy;
import dev.palisade.proto.etcd.takeover.TakeoverReport;
import dev.palisade.proto.etcd.takeover.TakeoverRequest;
import dev.palisade.raft.Endpoint;
import dev.palisade.raft.MemberProfile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * Asks the other former members for their reports and their copy, and answers them. One thread
 * asks.
 */
final class FormerPeers {
  private static final int CHUNK_BYTES = 1 << 20;
  private static final int MOST_ADDRESSES = 256;

  @FunctionalInterface
  interface Calls {
    /** Returns the {@link #answer} of the peer at this {@code HOST:PORT}, within seconds. */
    byte[] call(String address, byte[] request) throws IOException;
  }

  private record Place(long member, String address) {}

  private final LogEnd own;
  private final Calls calls;
  private final Consumer<String> disconnect;

  /** Where any log has a member. Its report counts only if it comes from there. */
  private final Set<Place> places = new HashSet<>();

  /** With the last failure of each. A lagging member learns of newer ones from the others. */
  private final TreeMap<String, String> addresses = new TreeMap<>();

  private final Map<Long, String> answeredAt = new HashMap<>();

  /**
   * @param disconnect makes the next call to this address resolve its name again
   */
  FormerPeers(LogEnd own, Calls calls, Consumer<String> disconnect) {
    this.own = own;
    this.calls = calls;
    this.disconnect = disconnect;
    learnFrom(own);
  }

  /** The reports of those that answer now. */
  List<TakeoverReport> ask() throws InterruptedException {
    Map<String, FutureTask<TakeoverReport>> answers = new TreeMap<>();
    addresses.keySet().forEach(each -> answers.put(each, new FutureTask<>(() -> reportOf(each))));
    answers.values().forEach(Thread::startVirtualThread);
    List<TakeoverReport> reports = new ArrayList<>();
    try {
      for (var answer : answers.entrySet()) {
        try {
          TakeoverReport report = answer.getValue().get();
          LogEnd log = report.getLog();
          learnFrom(log);
          addresses.put(
              answer.getKey(),
              "the address leads to a node with the folder of " + TakeoverRules.nameOf(log));
          if (places.contains(new Place(log.getMember(), answer.getKey()))) {
            reports.add(report);
            answeredAt.put(log.getMember(), answer.getKey());
          } else {
            disconnect.accept(answer.getKey());
          }
        } catch (ExecutionException e) {
          addresses.put(
              answer.getKey(),
              String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        }
      }
    } finally {
      answers.values().forEach(each -> each.cancel(true));
    }
    return reports;
  }

  /** Why a member's report did not come from this address. */
  String failureAt(String address) {
    return addresses.getOrDefault(address, "invalid address");
  }

  /** Fetches the copy of a member that has answered; false if it no longer sends it. */
  boolean fetch(long member, StateCopy copy, Path target) throws IOException {
    String address = Objects.requireNonNull(answeredAt.get(member));
    TakeoverRequest.Builder request =
        TakeoverRequest.newBuilder().setFingerprint(copy.getFingerprint());
    try (OutputStream out = Files.newOutputStream(target)) {
      while (request.getOffset() < copy.getBytes()) {
        byte[] chunk;
        try {
          chunk = calls.call(address, request.build().toByteArray());
        } catch (IOException e) {
          return false;
        }
        if (chunk.length == 0) {
          return false;
        }
        out.write(chunk);
        request.setOffset(request.getOffset() + chunk.length);
      }
    }
    DurableFiles.sync(target);
    return true;
  }

  /**
   * Answers a peer; with nothing if it cannot. Only the hosts of members get the data.
   *
   * @param caller the address that the caller's certificate covers
   */
  static byte[] answer(String caller, byte[] bytes, TakeoverReport report, Path file) {
    try {
      TakeoverRequest request = TakeoverRequest.parseFrom(bytes);
      if (request.getFingerprint().isEmpty()) {
        return report.toByteArray();
      }
      String host = Endpoint.parse(caller).host();
      boolean isMember =
          report.getCopy().getSource().getMembersList().stream()
              .anyMatch(each -> Endpoint.parse(addressOf(each)).host().equalsIgnoreCase(host));
      if (!isMember || !request.getFingerprint().equals(report.getCopy().getFingerprint())) {
        return new byte[0];
      }
      try (InputStream in = Files.newInputStream(file)) {
        in.skipNBytes(request.getOffset());
        return in.readNBytes(CHUNK_BYTES);
      }
    } catch (IOException e) {
      return new byte[0];
    }
  }

  /** Where the node will reach this member too; empty if it has no usable URL. */
  static String addressOf(FormerMember member) {
    return member.getPeerUrlsList().stream()
        .map(MemberProfile::endpointOf)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse("");
  }

  private TakeoverReport reportOf(String address) throws IOException {
    TakeoverReport report = TakeoverReport.parseFrom(calls.call(address, new byte[0]));
    if (report.getLog().getCluster() != own.getCluster()) {
      disconnect.accept(address);
      throw new IOException(
          "it has the data of etcd's cluster %x, not %x"
              .formatted(report.getLog().getCluster(), own.getCluster()));
    }
    return report;
  }

  private void learnFrom(LogEnd log) {
    for (FormerMember member : log.getMembersList()) {
      String address = addressOf(member);
      if (member.getId() != own.getMember()
          && !address.isEmpty()
          && places.size() < MOST_ADDRESSES) {
        places.add(new Place(member.getId(), address));
        addresses.putIfAbsent(address, "not asked yet");
      }
    }
  }
}
