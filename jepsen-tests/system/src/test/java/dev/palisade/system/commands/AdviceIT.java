package dev.palisade.system.commands;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.palisade.cli.Run;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.UnguardedException;
import dev.palisade.client.WriteOptions;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.system.ProcessCluster;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A deposed worker does what each refusal says, clause by clause, through every API. It reads a
 * clause that it does not know in the worst way, so new advice fails here until somebody has
 * followed it.
 */
@Timeout(300)
@ResourceLock(ProcessCluster.SHARED)
class AdviceIT {
  private static final Pattern STATEMENT =
      Pattern.compile(
          "token \\d+ is held by .*|never look it up before a write|the token of a shared lock proves no write");
  private static final Pattern SHOW_OWN_PROOF =
      Pattern.compile(
          "((give|add --fence|write in a transaction) .* that your own .* returned before this work began|if the lock .* overwritten, compare the mod revision of your own put)(, or stop this work)?");
  private static final Pattern STOP =
      Pattern.compile(
          "(if you have none, or it fails, )?stop this work(, and drop its results)?|begin no work until .* it is free");

  /** The late write, with the proof of the worker's own turn, and with one that it gets now. */
  private record Worker(Runnable withOwnProof, Runnable withNewProof) {

    /** Returns whether it was told to stop. The first clause says what has happened. */
    boolean follow(String refusal) {
      boolean stops = false;
      for (String clause : Pattern.compile("; ").splitAsStream(refusal.strip()).skip(1).toList()) {
        if (SHOW_OWN_PROOF.matcher(clause).matches()) {
          withOwnProof.run();
          stops |= clause.endsWith(", or stop this work");
        } else if (STOP.matcher(clause).matches()) {
          stops = true;
        } else if (!STATEMENT.matcher(clause).matches()) {
          withNewProof.run();
        }
      }
      return stops;
    }
  }

  @TempDir private Path folder = Path.of("");
  private final String name = "advice-" + UUID.randomUUID();
  private final String prefix = "of-" + name + "/";
  private final String key = prefix + "state";
  private final ProcessCluster nodes;
  private final PalisadeClient client;
  private final ManagedChannel etcd;

  AdviceIT() throws Exception {
    nodes = ProcessCluster.shared();
    client = nodes.client();
    etcd = ManagedChannelBuilder.forTarget(nodes.etcdEndpoints().getFirst()).usePlaintext().build();
  }

  @AfterEach
  void close() {
    etcd.shutdownNow();
    client.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "is stale",
        "was released",
        "ended with its parent",
        "was never minted",
        "there is no fence"
      })
  void aTokenThatIsNotLive(String why) {
    FenceToken parent = client.fences().grant(name + "-parent", "a");
    FenceToken granted = client.fences().grantChild(parent, name, "a");
    FenceToken own = why.contains("never") ? new FenceToken(name, granted.token() + 1) : granted;
    switch (why) {
      case "is stale" -> client.fences().grant(name, "b");
      case "was released" -> client.fences().release(own);
      case "ended with its parent" -> client.fences().release(parent);
      case "there is no fence" -> client.fences().forceDelete(name);
      default -> {}
    }
    Metadata header = new Metadata();
    header.put(
        Metadata.Key.of("palisade-fence", Metadata.ASCII_STRING_MARSHALLER),
        name + "=" + own.token());
    var fenced =
        KVGrpc.newBlockingStub(etcd)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(header));

    List<String> refusals =
        List.of(
            refusalOf(() -> write(own)),
            refusalOf(() -> fenced.put(put(key).build())),
            command("put", key, "late", "--fence", name + ":" + own.token()));

    assertThat(refusals).allMatch(refusal -> refusal.contains(why));
    assertStops(holderOf(own), refusals);
  }

  @Test
  void aWriteWithoutItsToken() {
    FenceToken own = client.fences().grant(name, "a");
    FenceToken successor = client.fences().grant(name, "b");
    client.fences().protect(prefix, name);

    assertStops(holderOf(own), refusalsOfPlainPuts());
    client.fences().unprotect(prefix, successor);
  }

  @Test
  void aFenceThatTheSuccessorHolds() {
    FenceToken own = client.fences().grant(name, "a");
    client.fences().grant(name, "b");
    long lease = client.leases().grantUnrenewed(own.token() + (1L << 40), Duration.ofMinutes(5));

    assertStops(
        holderOf(own),
        List.of(
            refusalOf(() -> client.fences().grantIfFree(name, "a")),
            refusalOf(
                () ->
                    KVGrpc.newBlockingStub(etcd)
                        .put(put("palisade/fences/" + name).setLease(lease).build()))));
    client.leases().revoke(lease);
  }

  @Test
  void aWriteThatDoesNotProveItsLock() {
    client.fences().protectByLockRevision(prefix, name);
    long own = client.put(name, "host").revision();
    client.delete(name);
    long successor = client.put(name, "host").revision();

    assertStops(
        new Worker(() -> writeIfCreatedAt(own), () -> writeIfCreatedAt(successor)),
        refusalsOfPlainPuts());
    client.fences().unprotect(prefix);
  }

  @Test
  void aWriteThatDoesNotProveAnOverwrittenLock() {
    client.fences().protectByLock(prefix, name);
    long own = client.put(name, "a").revision();
    long successor = client.put(name, "b").revision();
    Runnable withOwnProof =
        () -> {
          assertThat(catchThrowable(() -> writeIfCreatedAt(own)))
              .isInstanceOf(UnguardedException.class);
          writeIfModifiedAt(own);
        };

    assertStops(
        new Worker(withOwnProof, () -> writeIfModifiedAt(successor)), refusalsOfPlainPuts());
    client.fences().unprotect(prefix);
  }

  @Test
  void adviceToGetANewTokenWouldBeFound() {
    FenceToken own = client.fences().grant(name, "a");
    client.fences().grant(name, "b");

    assertThat(holderOf(own).follow("the token is stale; grant the fence again")).isFalse();
    assertThat(client.get(key).text()).contains("late");
  }

  private void assertStops(Worker worker, List<String> refusals) {
    for (String refusal : refusals) {
      assertThat(worker.follow(refusal)).as(refusal).isTrue();
      assertThat(client.get(key).text()).as(refusal).isEmpty();
    }
  }

  private Worker holderOf(FenceToken own) {
    return new Worker(
        () -> assertThat(catchThrowable(() -> write(own))).isInstanceOf(FencedException.class),
        () -> write(client.fences().grant(name, "a")));
  }

  private List<String> refusalsOfPlainPuts() {
    return List.of(
        refusalOf(() -> client.put(key, "late")),
        refusalOf(() -> KVGrpc.newBlockingStub(etcd).put(put(key).build())),
        command("put", key, "late"));
  }

  private void write(FenceToken token) {
    client.put(key, "late", WriteOptions.fencedBy(token));
  }

  private void writeIfCreatedAt(long revision) {
    client.txn().ifCreateRevisionEquals(name, revision).thenPut(key, "late").commit();
  }

  private void writeIfModifiedAt(long revision) {
    client.txn().ifModRevisionEquals(name, revision).thenPut(key, "late").commit();
  }

  private String command(String... words) {
    return Run.in(folder)
        .patient()
        .with("PALISADE_ENDPOINTS", String.join(",", nodes.endpoints()))
        .palisade(words)
        .err();
  }

  private static PutRequest.Builder put(String key) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8("late"));
  }

  private static String refusalOf(Runnable call) {
    Throwable refusal = catchThrowable(call::run);
    assertThat(refusal).isNotNull();
    return refusal.getMessage();
  }
}
