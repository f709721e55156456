package dev.palisade.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Txn;
import dev.palisade.client.WriteOptions;
import dev.palisade.system.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * The commands for keys, transactions and fences against one cluster; each test uses keys of its
 * own.
 */
@Timeout(400)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ResourceLock(ProcessCluster.SHARED)
@Tag("long")
class KeyCommandsIT {
  private static final String TIME = "[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z(\\+[0-9]+)?";

  @TempDir private Path folder = Path.of("");
  private final ProcessCluster nodes;
  private final String endpoints;

  KeyCommandsIT() throws Exception {
    nodes = ProcessCluster.shared();
    endpoints = String.join(",", nodes.endpoints());
  }

  @Test
  void aValueThatIsPutIsGotAndDeleted() {
    assertThat(ok("put", "k/1", "hello world").out()).matches("revision [0-9]+\n");
    assertThat(ok("put", "k/1", "hello again", "--previous").out()).endsWith(", was hello world\n");
    assertThat(ok("get", "k/1").out()).isEqualTo("hello again");
    assertThat(ok("get", "k/1", "--raw").out()).isEqualTo("hello again");
    assertThat(ok("get", "k/1", "-o", "table").out())
        .matches(
            "(?s)KEY  VALUE +REVISION  VERSION  TIME\nk/1  hello again +[0-9]+ +2  "
                + TIME
                + "\nrevision [0-9]+\n");
    assertThat(ok("get", "k/1", "-o", "json").out())
        .startsWith("{\"key\": \"k/1\", \"value\": \"hello again\", \"create_revision\": ")
        .contains("\"version\": 2", "\"stale\": false");
    assertThat(ok("del", "k/1").out()).startsWith("deleted 1, revision ");
    Run absent = run("get", "k/1");
    assertThat(absent.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(absent.err()).startsWith("palisade: there is no key 'k/1' at revision ");
    assertThat(run("del", "k/1").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void aWatchShowsTheChangesOfAKey() {
    String first = ok("put", "w/1", "one").out().replaceAll("\\D", "");
    ok("put", "w/2", "two");
    ok("del", "w/1");

    assertThat(ok("watch", "w/1", "--from", first, "--prev", "--limit", "2").out())
        .matches(first + "  w/1  one\n[0-9]+  w/1  \\(deleted\\)  was one\n");
    assertThat(ok("watch", "--prefix", "w/", "--from", first, "--limit", "3", "-o", "json").out())
        .hasLineCount(3)
        .startsWith("{\"revision\": " + first + ", \"time\": ")
        .contains("{\"key\": \"w/1\", \"deleted\": true}");
    assertThat(run("watch", "w/1", "--prefix", "w/").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aNodeThatIsNoMemberIsNeitherWaitedForNorReplaced() {
    Run promoted = run("member", "promote", "9");
    assertThat(promoted.exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(promoted.err()).contains("n9 is not a member");

    Run replaced = run("member", "replace", "9", "10=127.0.0.1:9,127.0.0.1:10");
    assertThat(replaced.exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(replaced.err()).contains("node 9 is not a member; the members are [1, 2, 3]");
    assertThat(ok("member", "list").out()).as("nothing was begun").doesNotContain("learns");
  }

  @Test
  void valuesComeFromFilesAndStandardInputAndNeedNotBeText() throws Exception {
    Files.write(folder.resolve("v"), new byte[] {0, (byte) 0xff, 'x'});
    ok("put", "b/file", "--file", "v");
    assertThat(ok("get", "b/file", "-o", "table").out()).contains("$'\\x00\\xffx'");
    assertThat(ok("get", "622f66696c65", "--hex").out()).isEqualTo("00ff78\n");
    assertThat(ok("get", "b/file", "-o", "json").out()).contains("\"value_base64\": \"AP94\"");
    Run typed = place().typing("from a pipe\n").palisade("put", "b/in", "-");
    assertThat(typed.exitCode()).as(typed.err()).isEqualTo(ExitCode.OK);
    assertThat(ok("get", "b/in", "--raw").out()).isEqualTo("from a pipe\n");
    Run file = place().typing("a\nb\\").palisade("put", "b/dash", "--file", "-");
    assertThat(file.exitCode()).as(file.err()).isEqualTo(ExitCode.OK);
    assertThat(ok("get", "b/dash").out()).isEqualTo("a\nb\\");
  }

  @Test
  void rangesAreInKeyOrder() {
    for (String key : new String[] {"r/b", "r/a", "r/c"}) {
      ok("put", key, "v");
    }
    assertThat(ok("range", "--prefix", "r/", "--keys-only").out()).isEqualTo("r/a\nr/b\nr/c\n");
    assertThat(ok("range", "r/a", "r/c", "--keys-only", "--descending").out())
        .isEqualTo("r/b\nr/a\n");
    assertThat(ok("range", "--prefix", "r/", "--count").out()).isEqualTo("3\n");
    Run page = ok("range", "--prefix", "r/", "--keys-only", "--limit", "1");
    assertThat(page.out()).isEqualTo("r/a\n");
    assertThat(page.err()).matches("… and more; continue with --after r/a --at-revision [0-9]+\n");
    assertThat(ok("range", "--prefix", "r/", "--keys-only", "--after", "r/a").out())
        .isEqualTo("r/b\nr/c\n");
    assertThat(ok("range", "r/a", "r/c", "--keys-only", "--descending", "--after", "r/b").out())
        .isEqualTo("r/a\n");
    assertThat(ok("range", "r/a", "r/c", "--keys-only", "--descending", "--after", "r/a").out())
        .isEmpty();
    assertThat(ok("del", "r/", "--prefix").out()).startsWith("deleted 3");
  }

  @Test
  void thePastIsReadByRevisionAndByTime() {
    String first = ok("put", "p/1", "old").out().replaceAll("\\D", "");
    ok("put", "p/1", "new");
    assertThat(ok("get", "p/1", "--at-revision", first).out()).isEqualTo("old");
    String json = ok("get", "p/1", "--at-revision", first, "-o", "json").out();
    String time = json.replaceAll("(?s).*\"time\": \"([^\"]+)\".*", "$1");
    assertThat(ok("get", "p/1", "--at-time", time).out()).isEqualTo("old");
  }

  @Test
  void whatOnlyOldRevisionsShowIsCompacted() {
    ok("put", "c/1", "old");
    ok("put", "c/1", "new");
    String newest = ok("put", "c/2", "x").out().replaceAll("\\D", "");

    assertThat(ok("compact", "--keep", "1").out())
        .isEqualTo("revisions from " + newest + " on can be read\n");
    assertThat(ok("get", "c/1").out()).isEqualTo("new");
    Run old = run("get", "c/1", "--at-revision", "2");
    assertThat(old.exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(old.err()).contains("is below the compacted revision " + newest);
    Run ahead = run("compact", "100000000000000");
    assertThat(ahead.exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(ahead.err()).contains("cannot compact at revision 100000000000000: the newest is ");
    assertThat(run("compact").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run("compact", "5", "--keep", "3").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void transactionsCompareAndAct() {
    ok("put", "t/a", "1");
    Run held = ok("txn", "--if", "value(t/a) = 1", "--then", "put t/a 2; get t/a");
    assertThat(held.out()).matches("conditions held, revision [0-9]+\nput: ok\nget: 2\n");
    Run failed = run("txn", "--if", "value(t/a) = 1", "--then", "put t/a 3", "--else", "get t/a");
    assertThat(failed.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(failed.out()).matches("a condition did not hold, revision [0-9]+\nget: 2\n");
    Run hex =
        ok("txn", "--hex", "--if", "value(742f61) = 32", "--then", "put 742f61 76; get 742f61");
    assertThat(hex.out()).endsWith("get: 76\n");
    assertThat(ok("get", "t/a").out()).isEqualTo("v");
    assertThat(run("txn", "--if", "nonsense", "--then", "get a").exitCode())
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  void getSortsFiltersAndCountsWithTheFlagsOfEtcdctl() {
    ok("put", "s/b", "3");
    String second = ok("put", "s/c", "1").out().replaceAll("\\D", "");
    ok("put", "s/a", "2");

    assertThat(out("get s/ --prefix --keys-only --sort-by=CREATE")).isEqualTo("s/b\ns/c\ns/a\n");
    assertThat(out("get s/ --prefix --print-value-only --sort-by=VALUE --order=DESCEND --limit=2"))
        .isEqualTo("3\n2\n");
    assertThat(out("get s/ s0 --keys-only --min-mod-rev " + second)).isEqualTo("s/a\ns/c\n");
    assertThat(out("range --prefix s/ --keys-only --max-create-rev " + second))
        .isEqualTo("s/b\ns/c\n");
    assertThat(out("get s/ --prefix --count-only --rev " + second)).isEqualTo("2\n");
    assertThat(out("get s/b --from-key --limit 1 --keys-only")).isEqualTo("s/b\n");
    assertThat(out("get s/none --prefix --keys-only")).isEmpty();
    assertThat(run("range", "--sort-by=value", "--after=s/a").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run("range", "--count", "--min-mod-rev=2").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void getReadsAllPagesOfARange() {
    for (int i = 0; i < 5; i++) {
      ok("put", "pages/" + i, "v".repeat(900_000));
    }
    assertThat(out("get pages/ --prefix --print-value-only --min-mod-rev 2").lines().count())
        .isEqualTo(5);
    assertThat(out("get pages/ --prefix --print-value-only").lines().count()).isEqualTo(5);
    assertThat(out("get pages/ --prefix --print-value-only --limit 2").lines().count())
        .isEqualTo(2);
  }

  @Test
  void aPutKeepsTheValueOrTheLease() {
    String lease = out("lease grant 10m").strip();
    String ofEtcdctl = "%016x".formatted(Long.parseLong(lease));
    ok("put", "i/1", "one");

    ok("put", "i/1", "--ignore-value", "--lease", ofEtcdctl);
    assertThat(out("put i/1 two --ignore-lease --prev-kv")).endsWith(", was one\n");

    assertThat(out("get i/1 -o json")).contains("\"value\": \"two\"", "\"lease\": " + lease);
    ok("txn", "--hex", "--then", "put 692f32 76 " + lease);
    ok("txn", "--if", "lease(i/ --prefix) = " + ofEtcdctl);
    assertThat(run("put", "i/absent", "--ignore-value").exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(run("put", "i/1", "x", "--ignore-value").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aNestedTransactionShowsWhichBranchRan() {
    ok("put", "n/a", "1");
    String steps =
        "put n/a 2 --prev-kv; if value(n/a) = 2; then del n/ --prefix --prev-kv;"
            + " else get n/ --prefix --keys-only; end; get n/ --prefix --count-only";

    assertThat(ok("txn", "--then", steps).out())
        .endsWith(
            """
        put: ok, was 1
        if: a condition did not hold
          get: 1 keys
          n/a
        get: 1 keys
        """);
    assertThat(ok("txn", "--then", steps, "-o", "json").out())
        .contains(
            "{\"op\": \"if\", \"succeeded\": true, \"results\": [{\"op\": \"del\", \"deleted\": 1, \"previous\": [",
            "{\"op\": \"range\", \"count\": 0}");
  }

  @Test
  void anAbsentKeyDiffersFromEveryValueUnlessTheUserAsksForEtcdsRules() {
    String differs = "--if=value(absent) != x";
    ok("txn", differs, "--then", "get absent");
    assertThat(run("txn", differs, "--if=lease(absent) = 0").err()).contains("--whole");
    assertThat(run("txn", differs, "--if=lease(absent) = 0", "--whole").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void aTransactionGrantsChecksAndReleasesAFence() {
    String[] take = {"txn", "--if=free(f5)", "--then=grant f5 --holder 'a b'", "--else=check f5"};
    String token = ok(take).out().replaceAll("(?s).*grant: token (\\d+).*", "$1");
    assertThat(run(take).out()).endsWith("check: token " + token + ", held by a b\n");
    String lease = out("lease grant 10m").strip();

    String[] finish = {
      "txn", "--if=live(f5:" + token + ")", "--then=put f5/k v; release f5:" + token, "-o=json"
    };
    assertThat(ok(finish).out()).contains("\"release\", \"fence\": \"f5\", \"token\": " + token);
    assertThat(run(finish).exitCode()).isEqualTo(ExitCode.NOT_FOUND);

    assertThat(run("lease", "revoke", lease, "--fence", "f5:" + token).exitCode())
        .isEqualTo(ExitCode.FENCED);
    ok("txn", "--then", "grant f5 --lease " + lease);
    ok("lease", "revoke", lease);
    assertThat(ok("txn", "--stale", "--then", "check f5").out())
        .endsWith("stale\ncheck: no live token\n");
  }

  @Test
  void aStaleTokenIsRefusedWithEvidence() {
    String first = ok("fence", "grant", "f1", "--holder", "a").out().strip();
    String second = ok("fence", "grant", "f1", "--holder", "b").out().strip();
    assertThat(Long.parseLong(second)).isGreaterThan(Long.parseLong(first));
    ok("put", "f/1", "x", "--fence", "f1:" + second);
    Run stale = run("put", "f/1", "y", "--fence", "f1:" + first);
    assertThat(stale.exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(stale.err())
        .matches(
            "palisade: fenced: token "
                + first
                + " of fence 'f1' is stale; token "
                + second
                + " is held by 'b' since "
                + TIME
                + "; stop this work, and drop its results\n");
    Run json = run("put", "f/1", "y", "--fence", "f1:" + first, "-o", "json");
    assertThat(json.err()).contains("\"reason\": \"stale\"", "\"current_token\": " + second);
    assertThat(run("fence", "check", "f1", first).exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(ok("fence", "check", "f1", second).out()).endsWith("token " + second + " is live\n");
    assertThat(run("fence", "grant", "f1", "--if-free").exitCode()).isEqualTo(ExitCode.FENCED);
    ok("fence", "release", "f1:" + second);
    assertThat(run("put", "f/1", "z", "--fence", "f1:" + second).exitCode())
        .isEqualTo(ExitCode.FENCED);
    assertThat(run("fence", "check", "nowhere").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void theHistoryOfAFenceShowsWhoHadItAndWhoCameTooLate() {
    String first = ok("fence", "grant", "f3", "--holder", "a").out().strip();
    ok("put", "h/1", "left by a");
    String second = ok("fence", "grant", "f3", "--holder", "b").out().strip();
    ok("put", "h/1", "by b", "--fence", "f3:" + second);
    run("put", "h/1", "late", "--fence", "f3:" + first);
    assertThat(run("get", "h/1", "--fence", "f3:" + first).exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(ok("get", "h/1", "--as-of-token", "f3:" + first).out()).isEqualTo("left by a");

    String child = ok("fence", "grant", "f4", "--parent", "f3:" + second).out().strip();
    ok("fence", "release", "f3:" + second);
    Run orphan = run("put", "h/2", "x", "--fence", "f4:" + child);
    assertThat(orphan.err()).contains("ended with its parent, f3#" + second);

    assertThat(ok("fence", "history", "f3").out())
        .matches(
            "(?s) *TOKEN +HOLDER +SINCE +UNTIL\n *%s +a +%s +%s\n *%s +b +%s +%s\n"
                    .formatted(first, TIME, TIME, second, TIME, TIME)
                + "\n *REFUSED +HOLDER +WHY .*\n *"
                + first
                + " +a +stale .*\n");
    assertThat(ok("fence", "history", "f4", "-o", "json").out())
        .contains("\"parent\": \"f3:" + second + "\"", "\"reason\": \"parent ended\"");
    assertThat(run("fence", "history", "nowhere").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void aProtectedPrefixRefusesUnguardedWrites() {
    String token = ok("fence", "grant", "f2").out().strip();
    ok("fence", "protect", "guarded/", "f2");
    Run refused = run("put", "guarded/1", "x");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(refused.err()).contains("protected by fence 'f2'");
    assertThat(run("txn", "--then", "put guarded/1 x").exitCode()).isEqualTo(ExitCode.FENCED);
    ok("put", "guarded/1", "x", "--fence", "f2:" + token);
    assertThat(ok("fence", "list").out()).contains("PROTECTED PREFIX", "guarded/");
    ok("fence", "unprotect", "guarded/", "--fence", "f2:" + token);
    ok("put", "guarded/1", "y");
  }

  @Test
  void noValueProvesALockWithOrWithoutTheFlag() {
    assertThat(run("fence", "protect", "weak/", "f", "--require-revision").exitCode())
        .isEqualTo(ExitCode.USAGE);
    ok("fence", "protect", "weak/", "--lock-key", "host");
    ok("put", "host", "a");
    String[] write = {"txn", "--if=value(host) = a", "--then", "put weak/1 x"};

    assertThat(run(write).exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(ok("fence", "list", "-o", "json").out())
        .contains("\"requires_revision\": true")
        .doesNotContain("\"requires_revision\": false");

    ok("fence", "protect", "weak/", "--lock-key", "host", "--require-revision");
    assertThat(run(write).exitCode()).isEqualTo(ExitCode.FENCED);
    ok("fence", "unprotect", "weak/");
  }

  @Test
  void aProtectionIsReplacedOnlyOnRequestAndWithTheTokenOfItsHolder() {
    String token = "mover:" + ok("fence", "grant", "mover").out().strip();
    ok("fence", "protect", "moved/", "mover");

    assertThat(run("fence", "protect", "moved/", "--lock-key", "moves").err())
        .contains("--replace");
    assertThat(
            run("fence", "protect", "moved/", "--lock-key", "moves", "--fence", token).exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(run("fence", "protect", "moved/", "--lock-key", "moves", "--replace").exitCode())
        .isEqualTo(ExitCode.FENCED);
    ok("fence", "protect", "moved/", "--lock-key", "moves", "--replace", "--fence", token);
    assertThat(run("put", "moved/1", "x", "--fence", token).exitCode()).isEqualTo(ExitCode.FENCED);

    ok("fence", "protect", "moved/", "mover", "--replace");
    ok("put", "moved/1", "x", "--fence", token);
    ok("fence", "unprotect", "moved/", "--fence", token);
  }

  @Test
  void aPrefixOfALockOfKeysTakesOnlyTheWritesOfItsHolder() {
    assertThat(run("fence", "protect", "held/").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run("fence", "protect", "held/", "f", "--lock-key", "m").exitCode())
        .isEqualTo(ExitCode.USAGE);
    ok("fence", "protect", "held/", "--lock-key", "mutex");

    Run refused = run("put", "held/1", "x");
    try (PalisadeClient client = nodes.client()) {
      long lease = client.leases().grantUnrenewed(-7, Duration.ofMinutes(1));
      Txn lock = client.txn().thenPut("mutex/7", "", WriteOptions.none().attachedTo(lease));
      long created = lock.commit().revision();
      Txn write = client.txn().whole().thenPut("held/1", "y");
      write.ifNumber(Bytes.of("mutex/7"), Txn.Field.CREATE_REVISION, Txn.Operator.EQUAL, created);
      assertThat(write.commit().succeeded()).isTrue();
      String holds = "--if=create(mutex/7) = " + created;
      ok("txn", holds, "--then", "put held/1 plain");
      ok("txn", "--whole", holds, "--then", "put held/1 advised");
      assertThat(client.leases().revoke(-7)).isTrue();
      assertThat(run("txn", holds, "--then", "put held/1 late").exitCode())
          .isEqualTo(ExitCode.NOT_FOUND);
      assertThat(out("get held/1")).isEqualTo("advised");
    }

    assertThat(refused.exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(refused.err()).contains("does not prove the etcd lock 'mutex'");
    assertThat(ok("fence", "list").out()).containsPattern("held/ +\\(lock key mutex\\)");
    assertThat(ok("fence", "list", "-o", "json").out()).contains("\"lock_key\": \"mutex\"");
    ok("fence", "unprotect", "held/");
    ok("put", "held/1", "z");
  }

  @Test
  void tokensOfAnExternalFenceAreRefusedBelowTheHighestSeen() {
    ok("fence", "external", "zk", "--mark", "100");
    ok("put", "e/1", "x", "--fence", "zk:150");
    assertThat(run("put", "e/1", "y", "--fence", "zk:149").exitCode()).isEqualTo(ExitCode.FENCED);
    ok("put", "e/1", "z", "--fence", "zk:150");
  }

  @Test
  void argumentsAreTakenAsTheyAre() throws Exception {
    Files.writeString(folder.resolve("word"), "contents");
    for (String value : new String[] {"@word", "@@x", "@", "C:\\temp", "{\"a\": \"\\n\"}", ""}) {
      ok("put", "@key", value);
      assertThat(ok("get", "@key").out()).isEqualTo(value);
      ok("put", "--", "@key", value);
      assertThat(ok("get", "--raw", "--", "@key").out()).isEqualTo(value);
    }
    String token = ok("fence", "grant", "@f", "--holder", "@word").out().strip();
    assertThat(ok("fence", "check", "@f").out()).contains("@f ", "@word");
    ok("put", "a1", "x", "--fence", "@f:" + token);
    assertThat(ok("txn", "--then", "put t/@ @word; get t/@").out()).endsWith("get: @word\n");
  }

  @Test
  void aValueThatCannotBePrintedIsEscapedAndMarkedOnATerminal() throws Exception {
    Files.write(folder.resolve("v"), new byte[] {'a', 0x1b, '[', '2', 'J'});
    ok("put", "e/v", "--file", "v");
    Run shown = place().onATerminal(40).palisade("get", "e/v");
    assertThat(shown.out()).isEqualTo("$'a\\x1b[2J'\n");
    assertThat(shown.err()).contains("escaped", "--raw");
    ok("put", "e/plain", "C:\\x");
    Run plain = place().onATerminal(40).palisade("get", "e/plain");
    assertThat(plain.out() + plain.err()).isEqualTo("C:\\x\n");
    ok("put", "e/long", "v".repeat(500));
    Run table = place().onATerminal(90).palisade("range", "--prefix", "e/long");
    assertThat(table.out().lines()).allSatisfy(line -> assertThat(line).hasSizeLessThan(91));
    assertThat(table.out()).contains("…");
    assertThat(ok("range", "--prefix", "e/long").out()).contains("v".repeat(500));
  }

  @Test
  void aSnapshotIsTakenOnTheNodesThatAreThereAndTheOthersAreNamed() {
    Run run =
        place().with("PALISADE_ENDPOINTS", "127.0.0.1:1," + endpoints).palisade("snapshot", "now");
    assertThat(run.exitCode()).isEqualTo(ExitCode.UNHEALTHY);
    assertThat(run.out().lines()).hasSize(4);
    assertThat(run.err())
        .isEqualTo(
            "palisade: 1 of 4 nodes took no snapshot: snapshot of 127.0.0.1:1: not reachable\n");
  }

  @Test
  void statusShowsEveryNode() {
    Run status = ok("status");
    assertThat(status.out().lines()).hasSize(4);
    assertThat(status.out()).startsWith("NODE  ENDPOINT").contains("leader", "follower");
    assertThat(ok("status", "-o", "json").out()).startsWith("{\"healthy\": true");
  }

  @Test
  void aTooLargeValueIsRefusedWithTheLimit() throws Exception {
    Files.write(folder.resolve("big"), new byte[(3 << 19) + 1]);
    Run refused = run("put", "big", "--file", "big");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(refused.err())
        .contains("value of 1572865 bytes", "the limit is 1572864", "max-request-bytes");
  }

  private String out(String words) {
    return ok(words.split(" ")).out();
  }

  private Run ok(String... args) {
    Run run = run(args);
    assertThat(run.exitCode()).as(String.join(" ", args) + ": " + run.err()).isZero();
    return run;
  }

  private Run run(String... args) {
    return place().palisade(args);
  }

  private Run.Place place() {
    return Run.in(folder).patient().with("PALISADE_ENDPOINTS", endpoints);
  }
}
