package dev.palisade.compatibility.stored;

import com.google.protobuf.Message;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Writes the {@link Fixture} of a release. {@link RecordRelease} runs it with that one's jars. */
final class Recording {
  private static final List<String> REPORTED =
      List.of(
          "inspect log data",
          "inspect state data",
          "inspect snapshot data",
          "snapshot verify --deep " + Source.BACKUP.backupArguments(),
          "snapshot verify --deep " + Source.ENCRYPTED_BACKUP.backupArguments(),
          "snapshot verify --deep backup.from-etcd",
          "snapshot list " + Source.ARCHIVE.backupArguments(),
          "snapshot verify --deep archive.large",
          "snapshot verify --deep " + Source.ENCRYPTED_ARCHIVE.backupArguments(),
          "snapshot restore archive --at-revision 20 --data past --node-id 1 --cluster-id 9"
              + " --members 1=127.0.0.1:1,127.0.0.1:2",
          "snapshot verify --deep " + Source.ETCD_SNAPSHOT.backupArguments(),
          "snapshot verify --deep unfinished-takeover/takeover/copy",
          "inspect state converted",
          "inspect state founded",
          "audit verify data/audit",
          "audit show data/audit",
          "chaos check chaos",
          "check --format edn --check stats chaos/history.edn",
          "check --format jsonl --check stats chaos/history.jsonl");

  private static final List<String> LOGINS =
      List.of(
          Wire.ADMIN,
          Wire.NOBODY,
          "worker-token-1",
          "worker-token-3",
          "revoked-token-1",
          "dropped-token-1",
          "worker-1:secret-1",
          "moved-1:hashed-by-etcd",
          "worker-1:wrong");

  private final Path checkout;
  private final Fixture fixture;
  private final Path work;
  private final Path files;
  private final Scenario scenario = new Scenario();

  private Recording(Path checkout, Fixture fixture, Path work) throws IOException {
    this.checkout = checkout;
    this.fixture = fixture;
    this.work = work;
    files = Files.createDirectory(work.resolve("files"));
  }

  static void main(String[] args) throws Exception {
    Path work = Files.createTempDirectory("palisade-recording");
    System.out.println("working in " + work + ", which stays after a failure");
    new Recording(Path.of(args[0]), new Fixture(Path.of(args[1])), work).run();
    try (Stream<Path> paths = Files.walk(work)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  static List<String> resource(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(Recording.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  private void run() throws Exception {
    Files.write(fixture.folder().resolve(Fixture.SCHEMA), Internals.schema());
    Files.write(fixture.folder().resolve(Fixture.ETCD_SCHEMA), Internals.etcdSchema());
    fixture.write(Fixture.KINDS, Internals.kinds());
    System.out.println("founding a cluster with etcd's flags, and taking over from etcd");
    MemberFolders members = new MemberFolders(fixture, new Program(checkout, files));
    members.write();
    System.out.println("calling a new cluster through both APIs");
    recordConversation();
    Clusters clusters = new Clusters(fixture, new Program(checkout, files), work, scenario);
    System.out.println("running the first cluster");
    RecordedLog first = clusters.runFirst();
    fixture.write(Fixture.FIRST_LOG, first.lines());
    System.out.println("running the restored cluster");
    RecordedLog restored = clusters.runRestored();
    fixture.write(Fixture.RESTORED_LOG, restored.lines());
    clusters.writeEtcdSnapshot();
    System.out.println("making a large archive, certificates, a local cluster and a chaos run");
    clusters.runLarge();
    makeCertificates();
    makeLocalCluster();
    makeChaosRun();
    removePathsOfThisMachine();
    fixture.pack(files);
    System.out.println("asking the release about its files");
    for (Source source : Source.values()) {
      if (source.isMemberFolder()) {
        members.recordAnswers(
            new Program(checkout, Files.createTempDirectory(work, "copy")), source);
        continue;
      }
      RecordedLog log = source == Source.ARCHIVE ? first : restored;
      long frozenHlc = log.at(clusters.lastIndexOf(source)).entry().hlc();
      recordAnswers(source, clusters.revisionsOf(source), frozenHlc);
    }
    recordReports();
    System.out.println("applying the generated logs");
    recordLimits();
  }

  /** The port also stands in for the etcd from which a user moves. */
  private void recordConversation() throws Exception {
    Program program = new Program(checkout, Files.createTempDirectory(work, "new"));
    Message live;
    try (OpenedCopy node = OpenedCopy.empty(program, fixture)) {
      Questions questions = new Questions(node, 0);
      new Conversation(questions).run();
      fixture.write(Fixture.CONVERSATION, questions.lines());
      program.require(
          "snapshot from-etcd %s --etcd http://%s --timeout 60s"
              .formatted(files.resolve("backup.from-etcd"), node.address().etcd()));
      live = node.wire().call("Node/StateHash", "");
    }
    RecordedLog log = Clusters.replay(new TreeMap<>(), program.folder().resolve("data"), live);
    fixture.write(Fixture.CONVERSATION_LOG, log.lines());
  }

  private void makeCertificates() throws IOException, InterruptedException {
    Program program = new Program(checkout, work);
    for (String command :
        List.of(
            "init --cluster-id " + OpenedCopy.SECURE_CLUSTER,
            "node 1 localhost " + Address.HOST,
            "client worker-1",
            "client visitor",
            "client revoked")) {
      program.require("certs " + command + " --dir secure");
    }
    // The command deletes the folder of the certificate that it revokes.
    Path made = work.resolve("secure/certs");
    Path kept = Files.createDirectory(work.resolve("client-revoked"));
    copy(made.resolve("client-revoked"), kept, List.of("tls.crt", "tls.key", "ca.crt"));
    program.require("certs revoke client-revoked --dir secure");
    Files.move(kept, made.resolve("client-revoked"));
    Files.move(made, files.resolve("certs"));
  }

  /** The file is copied while nodes run, so that it names their processes. */
  private void makeLocalCluster() throws IOException, InterruptedException {
    Program program = new Program(checkout, work);
    Path kept = Files.createDirectory(files.resolve("local"));
    try {
      program.require("cluster up --nodes 1 --dir local --timeout 60s");
      program.require("cluster add --dir local --timeout 60s");
      program.require("cluster remove 1 --dir local --timeout 60s");
      copy(work.resolve("local"), kept, List.of("cluster.properties"));
    } finally {
      program.require("cluster down --dir local --timeout 60s");
    }
    fixture.write(Fixture.LOCAL_CLUSTER, Internals.localCluster(kept));
  }

  private void makeChaosRun() throws IOException, InterruptedException {
    Program.Ended ended =
        new Program(checkout, work)
            .run(
                "chaos run --workload register,bank,fenced-register --nemesis partition-one"
                    + " --seconds 15 --rate 25 --seed 1 --store runs");
    Path run;
    try (Stream<Path> paths = Files.walk(work.resolve("runs"))) {
      run =
          paths
              .filter(path -> path.endsWith("results.json"))
              .findFirst()
              .orElseThrow(() -> new IOException("the chaos run left no results: " + ended));
    }
    copy(
        Objects.requireNonNull(run.getParent()),
        Files.createDirectory(files.resolve("chaos")),
        List.of(
            "run.json",
            "results.json",
            "history.edn",
            "history.jsonl",
            "faults.jsonl",
            "nodes.jsonl"));
  }

  private static void copy(Path from, Path to, List<String> names) throws IOException {
    for (String name : names) {
      Files.copy(from.resolve(name), to.resolve(name));
    }
  }

  /** Deletes RocksDB's diagnostic logs, which no program reads. No other file may name a path. */
  private void removePathsOfThisMachine() throws IOException {
    try (Stream<Path> paths = Files.walk(files)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        if (String.valueOf(file.getFileName()).matches("LOG(\\.old\\..*)?")) {
          Files.delete(file);
          continue;
        }
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        if (content.contains(work.toString()) || content.contains(checkout.toString())) {
          throw new IOException(file + " names a path of this machine");
        }
      }
    }
  }

  /** Reads come first: refusals and mutations change the state. */
  private void recordAnswers(Source source, List<Long> revisions, long frozenHlc) throws Exception {
    Program program = new Program(checkout, Files.createTempDirectory(work, "copy"));
    try (OpenedCopy copy = OpenedCopy.of(program, fixture, source, frozenHlc)) {
      Questions questions = new Questions(copy, frozenHlc);
      questions.askPresent();
      questions.askPast(revisions);
      questions.askLogins(LOGINS);
      if (source == Source.ENCRYPTED_BACKUP) {
        questions.askLogins(
            Stream.of("client-worker-1", "client-visitor", "client-revoked")
                .map(folder -> OpenedCopy.CERTIFICATE + folder)
                .toList());
      }
      // The later tokens lie above the epoch of that restore if its machine's clock is behind ours.
      if (source != Source.ARCHIVE) {
        mutate(questions, copy);
      }
      fixture.write(source.answersFile(), questions.lines());
    }
  }

  private void mutate(Questions questions, OpenedCopy copy) throws Exception {
    for (String retry : scenario.retries()) {
      questions.ask(retry);
    }
    for (String line : resource("afterwards.script")) {
      boolean isServed = copy.servesEtcd() || !EtcdAnswers.takes(line);
      if (isServed && !line.isBlank() && !line.startsWith("//")) {
        questions.ask(scenario.expand(line));
      }
    }
    questions.askPresent();
  }

  private void recordReports() throws IOException, InterruptedException {
    Program program = new Program(checkout, Files.createTempDirectory(work, "copy"));
    fixture.unpack(program.folder());
    List<String> lines = new ArrayList<>();
    for (String command : REPORTED) {
      lines.add(Report.of(program, command + " -o json").line());
    }
    fixture.write(Fixture.REPORTS, lines);
  }

  private void recordLimits() throws IOException {
    List<String> script = resource(Fixture.LIMITS);
    List<String> results = new ArrayList<>();
    GeneratedLog.logsOf(script)
        .forEach(
            (name, lines) -> {
              results.add("== " + name);
              results.addAll(GeneratedLog.run(lines));
            });
    fixture.write(Fixture.LIMITS, script);
    fixture.write(Fixture.LIMITS_RESULTS, results);
  }
}
