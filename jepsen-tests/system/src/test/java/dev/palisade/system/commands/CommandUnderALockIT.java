package dev.palisade.system.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.system.Interrupts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code palisade lock} and {@code elect} as processes, against a node with TLS and roles. */
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc and setsid")
@Isolated("runs palisade lock in this JVM")
class CommandUnderALockIT {
  /** Ignores SIGTERM, as does the orphan that it leaves in another session. */
  private static final String STUBBORN =
      """
      trap '' TERM
      (setsid sh -c 'echo $$ > orphan; exec sleep 240' &)
      echo $PPID > watchdog
      echo $$ > command
      exec sleep 240
      """;

  /** Notes its signals, and ends when it is told to. */
  private static final String LISTENER =
      """
      for name in HUP INT QUIT USR1 USR2 ALRM TERM; do trap "echo $name >> signals" $name; done
      echo $$ > command
      until [ -e enough ]; do sleep 0.1; done
      exit 7
      """;

  private final List<ProcessHandle> started = new ArrayList<>();
  private Path home = Path.of("");
  private Path folder = Path.of("");
  private String lock = "";

  @BeforeAll
  void startTheNode(@TempDir Path given) throws IOException {
    home = given;
    ok("cluster", "up", "--nodes=1", "--secure");
    Files.writeString(home.resolve("password"), "secret\n");
    // Only the cluster can tell whether the space belongs to the password.
    Files.writeString(home.resolve("login"), "ann:secret \n");
    ok("auth", "add", "admin", "--roles=root");
    ok("auth", "add", "ann", "--roles=root", "--password-file=password");
    ok("auth", "enable");
  }

  @AfterAll
  void stopTheNode() {
    Run.in(home).palisade("cluster", "down", "--wipe");
  }

  @BeforeEach
  void chooseAFolderAndALock() throws IOException {
    folder = Files.createTempDirectory(home, "job");
    lock = folder.getFileName().toString();
    Files.writeString(folder.resolve("stubborn"), STUBBORN);
    Files.writeString(folder.resolve("listener"), LISTENER);
  }

  @AfterEach
  void killWhatIsLeft() {
    started.forEach(each -> each.descendants().forEach(ProcessHandle::destroyForcibly));
    started.forEach(ProcessHandle::destroyForcibly);
    started.clear();
  }

  @ParameterizedTest
  @ValueSource(strings = {"KILL -- -", "STOP -- "})
  @Tag("slow")
  void itMakesNoDifferenceWhetherTheWholeGroupGetsTheSignal(String signal) throws Exception {
    nothingOfTheCommandIsLeftWhenTheNextHolderBegins(signal);
  }

  @ParameterizedTest
  @ValueSource(strings = {"KILL -- ", "STOP -- -"})
  void nothingOfTheCommandIsLeftWhenTheNextHolderBegins(String signal) throws Exception {
    Process holder = start("exec setsid $P lock $L --ttl 6s -- sh stubborn");
    List<Long> pids = List.of(pid("command"), pid("orphan"));
    assertThat(pids)
        .as("running before the fault")
        .allMatch(pid -> Files.exists(Path.of("/proc/" + pid, "exe")));
    send(signal + holder.pid());
    assertThatTheNextHolderFindsNoneOf(pids);
    if (signal.startsWith("STOP")) {
      send("CONT -- -" + holder.pid());
      assertThat(exitCode(holder)).isEqualTo(ExitCode.FENCED);
      assertThat(text("out")).contains("was lost (NOT_RENEWED); ended the command");
    }
  }

  @Test
  @Tag("slow")
  void theCommandIsKilledIfItsWatchdogIs() throws Exception {
    Process holder =
        start("exec $P lock $L --ttl 6s -- sh -c 'echo $PPID > watchdog; . ./listener'");
    long command = pid("command");
    holder.toHandle().destroy();
    until("the watchdog is at work", () -> text("signals").equals("TERM"));
    send("KILL " + pid("watchdog") + " " + holder.pid());
    assertThatTheNextHolderFindsNoneOf(List.of(command));
  }

  @Test
  @Tag("slow")
  void withoutRenewalsTheCommandGetsSigtermAndThenSigkill() throws Exception {
    Process holder = start("exec $P lock $L --ttl 6s -- sh listener");
    long command = pid("command");
    ok("cluster", "pause", "1");
    try {
      until("the command has ended", () -> !Files.exists(Path.of("/proc/" + command)));
    } finally {
      ok("cluster", "resume", "1");
    }
    assertThat(text("signals")).isEqualTo("TERM");
    assertThat(exitCode(holder)).isEqualTo(ExitCode.FENCED);
  }

  @Test
  @Tag("slow")
  void whatTheCommandLeavesBehindEndsUnlessItIsAllowed() throws Exception {
    String daemon = " -- sh -c 'setsid sleep 240 & echo $! > orphan; exit 3'";
    assertThat(exitCode(start("$P lock $L" + daemon))).isEqualTo(3);
    assertThat(Path.of("/proc/" + text("orphan"))).doesNotExist();
    assertThat(text("out")).contains("left behind", "--allow-detached");

    assertThat(exitCode(start("$P lock $L --allow-detached" + daemon))).isEqualTo(3);
    assertThat(Path.of("/proc/" + pid("orphan"), "exe")).exists();
  }

  @Test
  @Tag("slow")
  void signalsReachTheCommandOnceAndTheLockIsKeptUntilItHasFinished() throws Exception {
    Process holder = start("exec setsid $P lock $L -- sh listener");
    pid("command");
    List<String> sent = new ArrayList<>();
    for (String signal : List.of("USR1 -- -", "USR2 -- ", "ALRM -- ", "TERM -- ")) {
      send(signal + holder.pid());
      sent.add(signal.substring(0, 4));
      until("it got " + sent, () -> text("signals").lines().count() >= sent.size());
    }
    assertThat(Run.in(home).palisade("lock", lock, "--wait=3s", "--", "true").exitCode())
        .isEqualTo(ExitCode.FENCED);
    Files.createFile(folder.resolve("enough"));
    assertThat(exitCode(holder)).isEqualTo(7);
    assertThat(text("signals").lines()).containsExactlyElementsOf(sent);
    ok("lock", lock, "--no-wait", "--", "true");
  }

  @Test
  @Tag("slow")
  void theCommandHasTheTerminal() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/script")), "script provides the terminal");
    assumeFalse(Interrupts.areIgnored(), "this process and its children ignore Ctrl-C");
    Files.writeString(
        folder.resolve("job"),
        """
        set -m
        $P lock $L --ttl 1m -- sh -c 'read -r line < /dev/tty; echo $line > typed; . ./listener'
        echo $? > stopped
        fg
        """);
    Process terminal = start("SHELL=/bin/sh exec script -qec 'exec sh job' /dev/null");
    type(terminal, "hello\n");
    pid("command");
    assertThat(text("typed")).isEqualTo("hello");
    type(terminal, "\003");
    until("Ctrl-C has arrived", () -> !text("signals").isEmpty());
    send("TERM " + ProcessHandle.of(pid("command")).flatMap(this::holderOf).orElseThrow().pid());
    until("the next signal has arrived", () -> text("signals").contains("TERM"));
    type(terminal, "\032");
    until("Ctrl-Z has stopped the job", () -> text("stopped").equals("148"));
    Files.createFile(folder.resolve("enough"));
    assertThat(exitCode(terminal)).as(text("out")).isEqualTo(7);
    assertThat(text("signals")).isEqualTo("INT\nTERM");
  }

  @Test
  @Tag("slow")
  void theCommandInheritsWhatItWouldWithoutTheLock() throws Exception {
    Files.writeString(
        folder.resolve("show"),
        """
        umask; ulimit -n; pwd; ls /proc/self/fd; cat <&7; printf '[%s]' "$@"
        tr '\\0' '\\n' < /proc/$$/environ | grep -av '^PALISADE_' | sort
        """);
    String both =
        """
        umask 027; ulimit -Sn 700; trap '' HUP QUIT PIPE
        export LC_ALL=C target=mine options="$(printf 'x\\377')" large="$(seq 9000)"
        show() {
          env a.b=c "$@" sh show server '' "$(printf 'a \\377')" 7< listener
          env "$@" grep -E '^Sig(Ign|Blk)' /proc/self/status
        }
        show > alone; show $P lock $L -- > locked
        """;
    assertThat(exitCode(start(both))).as(text("out")).isZero();
    assertThat(text("locked")).isEqualTo(text("alone")).contains("0027", "[a \377]", "a.b=c");
  }

  @Test
  @Tag("slow")
  void exitCodesAreThoseOfAShell() throws Exception {
    Files.writeString(folder.resolve("plain"), "exit 5\n");
    Process all =
        start(
            """
            $P lock $L -- sh -c 'kill -s KILL $$'; echo $? >> codes
            $P lock $L -- ./missing; echo $? >> codes
            $P lock $L -- ./plain; echo $? >> codes
            chmod +x plain; $P lock $L -- ./plain; echo $? >> codes
            """);
    assertThat(exitCode(all)).isZero();
    assertThat(text("codes").lines()).containsExactly("137", "127", "126", "5");
    assertThat(text("out")).contains("cannot run './missing'");
  }

  @Test
  @Tag("slow")
  void theCommandReachesTheClusterAsItsCaller() throws Exception {
    String job = "cd /; $P put k v --fence \"$PALISADE_FENCE\" && $P auth who";
    assertThat(exitCode(start("$P lock $L --login ../login -- sh -c '" + job + "'")))
        .as(text("out"))
        .isZero();
    assertThat(text("out")).contains("ann ");
  }

  @Test
  @Tag("slow")
  void waitersThatStartInAnOutageTakeOverAfterIt() throws Exception {
    Process waiter;
    ok("cluster", "pause", "1");
    try {
      String how = " --login ../login --timeout 3s";
      waiter = start("exec $P lock $L" + how + " -- true 2> waiter");
      start("exec $P elect $L.leader node-7" + how + " > candidate 2>&1");
      for (String said : List.of("waiter", "candidate")) {
        until("it says why it waits", () -> text(said).contains("waiting for the cluster"));
      }
    } finally {
      ok("cluster", "resume", "1");
    }
    assertThat(exitCode(waiter)).as(text("waiter")).isZero();
    until("the candidate leads", () -> text("candidate").contains("elected"));
  }

  /** As on macOS, the watchdog cannot adopt orphans. */
  @Test
  @Tag("slow")
  void aSystemThatCannotFollowProcessesRunsTheCommandWithAWarning() throws Exception {
    String refusing =
        "strace -DD -f --seccomp-bpf -o /dev/null -e trace=prctl -e inject=prctl:error=EINVAL ";
    assumeTrue(exitCode(start(refusing + "true")) == 0, "strace makes the system call fail");
    String daemon = " -- sh -c 'sleep 240 & echo $! > orphan; sleep 1; exit 3'";

    assertThat(exitCode(start(refusing + "$P lock $L --ttl 1m" + daemon)))
        .as(text("out"))
        .isEqualTo(3);
    assertThat(Path.of("/proc/" + pid("orphan"), "exe")).exists();
    assertThat(text("out")).contains("cannot follow", "--allow-detached");
  }

  /** A zombie has no program any more. */
  private void assertThatTheNextHolderFindsNoneOf(List<Long> pids) {
    for (long pid : pids) {
      ProcessHandle.of(pid).ifPresent(started::add);
    }
    String look = "for pid; do [ ! -e /proc/$pid/exe ] || exit 99; done";
    Stream<String> next = Stream.of("lock", lock, "--wait=2m", "--", "sh", "-c", look, "sh");
    Run run =
        Run.in(home)
            .palisade(
                Stream.concat(next, pids.stream().map(String::valueOf)).toArray(String[]::new));
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  private Optional<ProcessHandle> holderOf(ProcessHandle command) {
    return command.parent().flatMap(ProcessHandle::parent);
  }

  private Process start(String script) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", "-c", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("out").toFile());
    builder.environment().put("P", Repository.launcher().toString());
    builder.environment().put("L", lock);
    builder.environment().put("PALISADE_BUILD", "never");
    builder.environment().put("PALISADE_JAVA", System.getProperty("java.home"));
    builder.environment().put("PALISADE_DIR", home.resolve(".palisade").toString());
    Process process = builder.start();
    started.add(process.toHandle());
    return process;
  }

  private static void type(Process terminal, String keys) throws IOException {
    terminal.getOutputStream().write(keys.getBytes(ISO_8859_1));
    terminal.getOutputStream().flush();
  }

  private static void send(String signalAndTarget) throws Exception {
    Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -s " + signalAndTarget).start();
    assertThat(exitCode(kill)).isZero();
  }

  private static int exitCode(Process process) throws InterruptedException {
    assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("it ends").isTrue();
    return process.exitValue();
  }

  /** Waits for a process to write its id to a file. */
  private long pid(String file) throws IOException {
    until("the " + file + " runs", () -> !text(file).isEmpty());
    long pid = Long.parseLong(text(file));
    ProcessHandle.of(pid).ifPresent(started::add);
    return pid;
  }

  private String text(String file) throws IOException {
    Path path = folder.resolve(file);
    return Files.exists(path) ? Files.readString(path, ISO_8859_1).strip() : "";
  }

  private static void until(String what, Callable<Boolean> condition) {
    Awaitility.await(what).atMost(Duration.ofSeconds(60)).until(condition);
  }

  private void ok(String... args) {
    Stream<String> patient = Stream.concat(Stream.of("--timeout=60s"), Stream.of(args));
    Run run = Run.in(home).palisade(patient.toArray(String[]::new));
    assertThat(run.exitCode()).as("%s: %s", List.of(args), run.err()).isZero();
  }
}
