package dev.palisade.harness.internal.palisade;

import dev.palisade.client.Bytes;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.RefusedException;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.workload.FullDiskWorkload;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The client of {@link FullDiskWorkload}, with one key for each value. */
final class FullDiskClient implements Client {
  private static final String PREFIX = "full-disk/";
  private static final int VALUE_BYTES = 256 << 10;

  /** A node first frees what it can by itself; only then is its disk full of data. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final PalisadeClient client;
  private OptionalLong refusedSince = OptionalLong.empty();

  FullDiskClient(PalisadeClient client) {
    this.client = client;
  }

  @Override
  public Completion invoke(Operation operation) {
    return switch (operation.f()) {
      case "fill" -> fill(operation);
      case "free" -> isFull() ? clear() : Completion.fail(null, "the disks are not full");
      case "clear" -> clear();
      default -> throw new IllegalArgumentException("unknown operation " + operation.f());
    };
  }

  private Completion fill(Operation operation) {
    byte[] value = new byte[VALUE_BYTES];
    ThreadLocalRandom.current().nextBytes(value); // It must not compress.
    try {
      client.put(Bytes.of(PREFIX + operation.value()), Bytes.wrap(value));
      refusedSince = OptionalLong.empty();
      return Completion.ok(operation.value());
    } catch (RefusedException e) {
      String why = String.valueOf(e.getMessage());
      if (!(e instanceof OverloadedException overloaded && overloaded.isDiskFull())) {
        return Completion.fail(operation.value(), why);
      }
      refusedSince = OptionalLong.of(refusedSince.orElse(System.nanoTime()));
      return Completion.fail(FullDiskWorkload.NO_ROOM, why);
    }
  }

  private boolean isFull() {
    return refusedSince.isPresent()
        && System.nanoTime() - refusedSince.getAsLong() > PATIENCE_NANOS;
  }

  private Completion clear() {
    List<Long> listed;
    try {
      listed = SetClient.elements(client, PREFIX);
    } catch (PalisadeException e) {
      return Completion.fail(null, String.valueOf(e.getMessage()));
    }
    try {
      long revision = 0;
      for (long number : listed) {
        revision = client.delete(PREFIX + number).revision();
      }
      if (revision > 0) {
        client.compact(revision);
      }
      refusedSince = OptionalLong.empty();
      return Completion.ok(listed);
    } catch (PalisadeException e) {
      return Completion.fail(listed, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
