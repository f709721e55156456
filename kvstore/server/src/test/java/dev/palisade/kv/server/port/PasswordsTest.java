package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import dev.palisade.raft.jobs.Jobs;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class PasswordsTest {
  private static final Login ANN = new Login("ann", "secret");

  private volatile Policy policy = Policy.OPEN;
  private final ClientConnection connection = new ClientConnection(null, 0);
  private final Jobs jobs = Jobs.withoutNode();
  private final Passwords passwords = new Passwords(jobs, () -> policy, Runnable::run, 0);

  @AfterEach
  void stop() {
    jobs.close();
  }

  @Test
  void aCheckThatFailsIsRefusedAndReported() {
    Thread caller = Thread.currentThread();
    Supplier<Policy> failsWhileHashing =
        () -> {
          if (!Thread.currentThread().equals(caller)) {
            throw new IllegalStateException("as ordered");
          }
          return policy;
        };
    CompletableFuture<Boolean> isRefused = new CompletableFuture<>();

    new Passwords(jobs, failsWhileHashing, Runnable::run, 0)
        .check(connection, ANN, proof -> isRefused.complete(proof == null));

    assertThat(isRefused).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
    assertThat(jobs.figures().getFirst().failures()).isOne();
  }

  @Test
  @Tag("long")
  void aThousandEqualLoginsAtOnceAllSucceed() throws Exception {
    store(ofJdk(ANN.password(), new byte[16], 1)); // The node makes every check equally slow.

    var logins = Stream.generate(this::logIn).limit(1_000).toList();

    assertThat(logins).map(CompletableFuture::join).containsOnly(new Proof.Password("ann", 1));
  }

  @Test
  @Tag("long")
  void aResultIsKnownAtOnceUntilTheStoredPasswordChanges() throws Exception {
    assertThat(logIn().get()).isEqualTo(Proof.NOTHING);
    assertThat(passwords.known(ANN)).isEqualTo(Proof.NOTHING);
    assertThat(passwords.known(new Login("bob", ANN.password()))).isNull();

    CompletableFuture<Credential.Hashed> hashed = new CompletableFuture<>();
    passwords.hash(connection, ANN, hashed::complete);
    store(hashed.get());
    assertThat(passwords.known(ANN)).isEqualTo(new Proof.Password("ann", 1));
    assertThat(passwords.known(new Login("ann", "guess"))).isNull();

    store(ofJdk("another", new byte[16], 1));
    assertThat(passwords.known(ANN)).isNull();
  }

  @Test
  @Tag("long")
  void aHashOfEtcdWorksBesideOurOwn() throws Exception {
    var ofEtcd =
        new Credential.Bcrypt(1, "$2a$10$GYv7MYx9X3jWipL9p7vVLuKweAWfQi0pYdZqw0yHhY5q2Jv6XkENG");
    store(ofEtcd);
    assertThat(logIn().get()).isEqualTo(new Proof.Password("ann", 1));
    assertThat(logIn(new Login("ann", "secret".repeat(20))).get()).isEqualTo(Proof.NOTHING);
    assertThat(logIn(new Login("nobody", "")).get()).isEqualTo(Proof.NOTHING);

    Principal bob =
        new Principal("bob", List.of(), List.of(ofJdk("own", new byte[16], 1).withId(2)));
    policy = policy.with(true, new TreeMap<>(), new TreeMap<>(Map.of("bob", bob)));
    assertThat(logIn(new Login("bob", "own")).get()).isEqualTo(new Proof.Password("bob", 2));
    assertThat(logIn(new Login("ann", "own")).get()).isEqualTo(Proof.NOTHING);
  }

  @Test
  @Tag("long")
  void bcryptHashesOnlyPasswordsThatItReadsWhole() throws Exception {
    Passwords cheap = new Passwords(jobs, () -> policy, Runnable::run, 4);
    for (int bytes : List.of(72, 73)) {
      Login login = new Login("ann", "x".repeat(bytes));
      CompletableFuture<Credential.Hashed> hashed = new CompletableFuture<>();
      cheap.hash(connection, login, hashed::complete);
      assertThat(hashed.get() instanceof Credential.Bcrypt).isEqualTo(bytes == 72);
      store(hashed.get());
      assertThat(logIn(login).get()).isEqualTo(new Proof.Password("ann", 1));
    }
  }

  private CompletableFuture<Proof> logIn() {
    return logIn(ANN);
  }

  private CompletableFuture<Proof> logIn(Login login) {
    CompletableFuture<Proof> proof = new CompletableFuture<>();
    passwords.check(connection, login, proof::complete);
    return proof;
  }

  private void store(Credential.Hashed password) {
    Principal ann = new Principal("ann", List.of(), List.of(password.withId(1)));
    policy = new Policy(true, new TreeMap<>(), new TreeMap<>(Map.of("ann", ann)));
  }

  private static Credential.Password ofJdk(String password, byte[] salt, int iterations)
      throws GeneralSecurityException {
    PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, iterations, 512);
    byte[] hash =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(spec).getEncoded();
    return new Credential.Password(0, iterations, salt, hash);
  }
}
