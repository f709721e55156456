package dev.palisade.kv.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.etcd.auth.LoginLife;
import dev.palisade.kv.etcd.auth.LoginTokens;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.server.port.Passwords;
import dev.palisade.raft.jobs.Jobs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EtcdLoginsTest {
  private static final Proof ANN = new Proof.Password("ann", 1);

  private volatile Policy policy = Policy.OPEN;
  private volatile Instant now = Instant.ofEpochSecond(1_800_000_000);
  private final ClientConnection connection = new ClientConnection(null, 0);
  private final Jobs jobs = Jobs.withoutNode();
  private final Passwords passwords = new Passwords(jobs, () -> policy, Runnable::run, 4);
  private LoginLife life = LoginLife.USUAL;
  private EtcdLogins logins = new EtcdLogins(() -> policy, passwords, life, () -> now);

  @AfterEach
  void stop() {
    jobs.close();
  }

  private void giveAnn(String password) throws Exception {
    CompletableFuture<Credential.Hashed> hashed = new CompletableFuture<>();
    passwords.hash(connection, new Login("ann", password), hashed::complete);
    TreeMap<String, Principal> principals = new TreeMap<>();
    principals.put(
        "ann", new Principal("ann", List.of(), List.of(hashed.get(5, TimeUnit.MINUTES).withId(1))));
    policy = new Policy(true, new TreeMap<>(), principals);
  }

  private String tokenWith(String password) {
    return Objects.requireNonNull(
        LoginTokens.seal(new Login("ann", password), policy, now.plus(life.time())));
  }

  private Proof identify(String header) throws Exception {
    CompletableFuture<Proof> proof = new CompletableFuture<>();
    logins.identify(connection, header, proof::complete);
    return proof.get(5, TimeUnit.MINUTES);
  }

  @Test
  void noUseExtendsAFixedLife() throws Exception {
    life = new LoginLife(Duration.ofMinutes(10), true);
    logins = new EtcdLogins(() -> policy, passwords, life, () -> now);
    giveAnn("secret");
    String token = tokenWith("secret");

    now = now.plusMillis(599_999);
    assertThat(identify(token)).isEqualTo(ANN);
    now = now.plusMillis(1);
    assertThat(identify(token)).isEqualTo(Proof.NOTHING);
  }

  @Test
  void aTokenLivesWhileItIsUsedAndTheStoredHashAloneMakesNone() throws Exception {
    giveAnn("secret");
    String used = tokenWith("secret");
    String unused = tokenWith("secret");

    assertThat(identify(tokenWith("a guess"))).isEqualTo(Proof.NOTHING);
    for (int i = 0; i < 3; i++) {
      now = now.plus(Duration.ofMinutes(4));
      assertThat(identify(i == 1 ? "Bearer " + used : used)).isEqualTo(ANN);
    }
    assertThat(identify(unused)).isEqualTo(Proof.NOTHING);
    now = now.plus(Duration.ofMinutes(5));
    assertThat(identify(used)).isEqualTo(Proof.NOTHING);
  }
}
