package dev.palisade.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.client.PalisadeClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The console of a cluster with TLS and roles, in a headless browser. */
@Timeout(300)
class SecureConsoleIT {
  @TempDir private Path folder = Path.of("");

  @AfterEach
  void stop() {
    if (Files.exists(folder.resolve(".palisade"))) { // Not if the test was skipped.
      palisade("cluster", "down", "--wipe");
    }
  }

  @Test
  @Tag("slow")
  void eachPrincipalSeesInTheConsoleWhatItMayRead(
      @TempDir(cleanup = CleanupMode.NEVER) Path profile) throws Exception {
    Optional<Path> program = Browser.program();
    assumeTrue(program.isPresent(), "no Chromium on the path");
    palisade("cluster", "up", "--secure");
    palisade("auth", "add", "admin", "--roles=root");
    String root = palisade("auth", "add", "admin", "--token").strip();
    palisade("auth", "enable");
    palisade("auth", "role", "worker", "read,write keys=jobs/* fences=jobs/*");
    String billing = palisade("auth", "add", "billing", "--roles=worker", "--token").strip();
    write();
    String withKey = palisade("console", "--print").strip();
    try (Browser browser = Browser.start(program.orElseThrow(), profile)) {
      browser.open(withKey.substring(0, withKey.indexOf('?')));
      browser.await("h1", "Sign in to see this cluster");
      signIn(browser, "wrong");
      browser.await("#sign-in [role=alert]", "no principal of this cluster has this token");

      signIn(browser, billing);
      browser.awaitNoFault();
      browser.evaluate("location.hash = 'keys'");
      browser.await("main", "principal 'billing' may not read");
      browser.type("#keys-begin", "jobs/");
      browser.await("main", "jobs/1");
      browser.evaluate("location.hash = 'load'");
      browser.await("#callers", "principal 'billing' lacks the verb admin");
      browser.evaluate("location.hash = 'fences'");
      browser.await("#holders", "principal 'billing' lacks the verb admin");
      browser.evaluate("location.hash = 'space'");
      browser.await("#space", "principal 'billing' lacks the verb admin");
      browser.evaluate("location.hash = 'keys?key=jobs/1'");
      browser.await("#history", "+ done");
      browser.evaluate("location.hash = 'keys?key=payroll'");
      browser.await("#history", "principal 'billing' may not read");
      browser.evaluate("location.hash = 'events'");
      browser.await("#log", "You may not see this: principal 'billing' lacks the verb admin");
      browser.evaluate("[...document.querySelectorAll('.bar button')][0].click()");
      browser.await("#sign-in", "Sign in");

      signIn(browser, root);
      browser.await("#log", "node ");
      browser.evaluate("location.hash = 'fences'");
      browser.await("main", "jobs/lock");
      browser.await("main", "worker-a");

      browser.open(withKey); // The page has forgotten the login; the key shows the nodes.
      browser.awaitNoFault();
      for (int width : List.of(1440, 390)) {
        browser.show(width, 900, "light");
        browser.await("#sign-in", "only to its principals");
        assertThat(browser.seriousFindings()).as("%d px", width).isEmpty();
        assertThat(browser.evaluate("document.documentElement.scrollWidth").getAsInt())
            .isLessThanOrEqualTo(width);
      }
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void everySpaceOfAPasswordCounts(@TempDir(cleanup = CleanupMode.NEVER) Path profile)
      throws Exception {
    Optional<Path> program = Browser.program();
    assumeTrue(program.isPresent(), "no Chromium on the path");
    palisade("cluster", "up", "--secure", "--nodes=1");
    palisade("auth", "add", "admin", "--roles=root");
    Path password = Files.writeString(folder.resolve("password"), " with spaces \n");
    palisade("auth", "add", "billing", "--roles=root", "--password-file=" + password);
    palisade("auth", "enable");
    // Without an optimizing compiler, the node's first check takes longer than the console waits.
    Path login = Files.writeString(folder.resolve("login"), "billing: with spaces \n");
    assertThat(palisade("auth", "who", "--login=" + login)).contains("billing");
    String withKey = palisade("console", "--print").strip();
    try (Browser browser = Browser.start(program.orElseThrow(), profile)) {
      browser.open(withKey.substring(0, withKey.indexOf('?')));

      signIn(browser, "billing: with spaces ");

      browser.await(".bar", "Sign out billing");
    }
  }

  private void write() throws Exception {
    List<String> endpoints =
        ClusterFile.read(folder.resolve(".palisade")).orElseThrow().clientEndpoints();
    try (PalisadeClient admin =
        PalisadeClient.builder()
            .endpoints(endpoints)
            .tls(folder.resolve(".palisade/certs/client-admin"))
            .timeout(Duration.ofSeconds(60))
            .build()) {
      admin.put("jobs/1", "done");
      admin.put("payroll", "secret");
      admin.delete("payroll");
      admin.fences().grant("jobs/lock", "worker-a");
    }
  }

  private static void signIn(Browser browser, String login) throws Exception {
    browser.await("#sign-in button", "Sign in");
    browser.type("#sign-in input", login);
    browser.evaluate("document.querySelector('#sign-in form').requestSubmit()");
  }

  private String palisade(String... args) {
    List<String> patient = new ArrayList<>(List.of(args));
    patient.add("--timeout=120s");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CommandEnvironment environment =
        new CommandEnvironment(
            new ByteArrayInputStream(new byte[0]),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            Map.of(),
            folder);
    assertThat(Palisade.run(environment, patient.toArray(String[]::new)))
        .as("%s: %s", patient, err.toString(StandardCharsets.UTF_8))
        .isZero();
    return out.toString(StandardCharsets.UTF_8);
  }
}
