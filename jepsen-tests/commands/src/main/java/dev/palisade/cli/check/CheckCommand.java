package dev.palisade.cli.check;

import dev.palisade.checker.Algorithm;
import dev.palisade.checker.Linearizability;
import dev.palisade.checker.Verdict;
import dev.palisade.checker.check.Checks;
import dev.palisade.checker.check.HistoryCheck;
import dev.palisade.checker.check.ListAppend;
import dev.palisade.checker.format.HistoryFile;
import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.history.NotUnderstoodException;
import dev.palisade.checker.history.internal.KeyedValues;
import dev.palisade.checker.model.Model;
import dev.palisade.checker.report.HtmlReport;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.output.RawText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Judges histories: are they linearizable? */
@Command(
    name = "check",
    description = {
      "Decide whether recorded histories are linearizable.",
      "",
      "Prints a line for each file, with fields separated by tabs: the name, the verdict"
          + " (linearizable, violation, undecided, malformed or unreadable), the algorithm, the"
          + " number of operations, and the milliseconds that it took. Reasons go to standard"
          + " error. Exit code 7 if one is a violation, otherwise 1 if one is malformed or"
          + " unreadable, otherwise 8 if one is undecided. Refuses options that the model or check"
          + " does not use. --timeout limits the time for each file (default here: 60s)."
    })
public final class CheckCommand implements Callable<Integer> {
  /** Whether values are pairs of a key and a value. */
  private enum Keyed {
    auto,
    always,
    never
  }

  private static final Duration STANDARD_TIMEOUT = Duration.ofSeconds(60);
  private static final String STANDARD_INPUT = "-";
  private static final String NOTHING = "nothing to judge: the file has no operation of a client";

  private final GlobalOptions options;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private ModelOptions choice = new ModelOptions();

  @Option(
      names = "--algorithm",
      paramLabel = "NAME",
      defaultValue = "auto",
      description =
          "auto, revisions, zones, frontier, wgl, competition or exhaustive (default:"
              + " ${DEFAULT-VALUE}).")
  private String algorithm = "auto";

  @Option(
      names = "--keyed",
      paramLabel = "WHEN",
      description =
          "Whether values are pairs [key value] of many objects, as in Jepsen's independent"
              + " workloads: always, never, or auto, which means always if the history allows no"
              + " other reading (default: auto).")
  private Keyed keyed = Keyed.auto;

  @Option(
      names = "--memory",
      paramLabel = "MIB",
      description = "Memory limit of a search, in MiB (default: half of the heap).")
  private @Nullable Long memoryMib;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Draw the history and its verdict as a page of HTML; for one history.")
  private @Nullable String report;

  @Option(
      names = "--check",
      paramLabel = "NAME",
      description = {
        "Instead of linearizability: bank, bank-with-overdraft, counter,"
            + " eventual-counter, long-fork,"
            + " monotonic-reads, sequential-consistency, set, set-full, set-full-stale-reads,"
            + " stats, total-queue or unique-ids. For transactions on lists: strict-serializable,"
            + " serializable, snapshot-isolation or read-committed. Then the line says valid"
            + " instead of linearizable."
      })
  private @Nullable String check;

  @Option(
      names = "--per-key",
      description = "With --check: judge the calls on each key separately.")
  private boolean perKey;

  @Option(
      names = "--total",
      paramLabel = "SUM",
      description = "With --check bank: the sum of all accounts.")
  private @Nullable Long total;

  @Option(names = "--json", description = "The same as -o json: one object a line.")
  private boolean json;

  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description =
          "Histories, in UTF-8 or UTF-16, also compressed with gzip; - is standard input.")
  private List<String> files = new ArrayList<>();

  private boolean reportFailed;

  /** With the options of all commands. */
  public CheckCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    if (report != null && files.size() > 1) {
      throw new IllegalArgumentException(
          "--report draws one history, not " + files.size() + "; check the files one by one");
    }
    if (Collections.frequency(files, STANDARD_INPUT) > 1) {
      throw new IllegalArgumentException(
          "standard input (-) is given twice, but can be read only once");
    }
    choice.format().ifPresent(this::refuseInvalidOptions); // Before any file is read.
    List<String> verdicts = new ArrayList<>();
    for (String file : files) {
      FileVerdict verdict = judge(file);
      options.environment().out().println(json || options.wantsJson() ? verdict.json() : verdict);
      if (!verdict.reason().isEmpty()) {
        // A value may have line breaks, or control the terminal.
        options.environment().err().println(RawText.printable(file + ": " + verdict.reason()));
      }
      verdicts.add(verdict.verdict());
    }
    return exitCode(verdicts);
  }

  private void refuseInvalidOptions(HistoryFormat format) {
    new Refusals(spec.commandLine().getParseResult(), choice, check).refuseIgnored(format);
    judgeOf(new HistoryFile(format, History.of(List.of())));
  }

  private int exitCode(List<String> verdicts) {
    if (verdicts.contains(FileVerdict.VIOLATION)) {
      return ExitCode.VIOLATION;
    }
    if (verdicts.contains(FileVerdict.MALFORMED)
        || verdicts.contains(FileVerdict.UNREADABLE)
        || reportFailed) {
      return ExitCode.ERROR;
    }
    return verdicts.contains(FileVerdict.UNDECIDED) ? ExitCode.UNDECIDED : ExitCode.OK;
  }

  /** The judgement of one history. */
  private interface Judge {
    FileVerdict of(String file, long beganNanos);
  }

  private Judge judgeOf(HistoryFile content) {
    if (check == null) {
      return linearizability(content);
    }
    Optional<ListAppend> isolation = ListAppend.named(check);
    return isolation.isPresent()
        ? isolation(isolation.get(), content.history())
        : ruleOf(check, content);
  }

  private Judge isolation(ListAppend rule, History history) {
    return (file, began) -> {
      draw(() -> rule.draw(file, history));
      return FileVerdict.of(file, history, rule.check(history), System.nanoTime() - began);
    };
  }

  private Judge linearizability(HistoryFile content) {
    History history = content.history();
    Linearizability<?> checker = checker(choice.model(content));
    return (file, began) -> {
      History judged = withKeys(history).orElse(history);
      Verdict verdict = checker.check(judged).demanding(judged);
      draw(() -> HtmlReport.of(file, judged, verdict));
      return FileVerdict.of(file, judged, verdict, System.nanoTime() - began);
    };
  }

  private Judge ruleOf(String name, HistoryFile content) {
    History history = content.history();
    boolean ofOneObject = name.equals(Checks.SEQUENTIAL_CONSISTENCY);
    Checks.Parameters parameters =
        new Checks.Parameters(total, choice.modelOr("register", content), choice.nilRead());
    HistoryCheck whole = Checks.named(name, parameters, perKey);
    HistoryCheck byKey = Checks.named(name, parameters, !ofOneObject);
    return (file, began) -> {
      Optional<History> apart = withKeys(history);
      HistoryCheck rule = apart.isPresent() ? byKey : whole;
      return FileVerdict.of(
          file, history, rule.check(apart.orElse(history)), System.nanoTime() - began);
    };
  }

  private Optional<History> withKeys(History history) {
    return switch (keyed) {
      case never -> Optional.empty();
      case always -> Optional.of(KeyedValues.split(history));
      case auto -> KeyedValues.detect(history);
    };
  }

  private FileVerdict judge(String file) {
    long began = System.nanoTime();
    try {
      HistoryFile content = read(file);
      refuseInvalidOptions(content.format());
      return content.history().callCount() == 0
          ? FileVerdict.undecided(file, 0, NOTHING, System.nanoTime() - began)
          : judged(file, content, began);
    } catch (MalformedHistoryException e) {
      return FileVerdict.malformed(file, String.valueOf(e.getMessage()), System.nanoTime() - began);
    } catch (IOException e) {
      return FileVerdict.unreadable(file, whyUnreadable(file, e), System.nanoTime() - began);
    }
  }

  private FileVerdict judged(String file, HistoryFile content, long began) {
    try {
      return judgeOf(content).of(file, began);
    } catch (NotUnderstoodException e) {
      return FileVerdict.undecided(
          file,
          content.history().callCount(),
          "not understood: " + e.getMessage(),
          System.nanoTime() - began);
    }
  }

  private HistoryFile read(String file) throws IOException {
    if (file.equals(STANDARD_INPUT)) {
      return read(options.environment().in());
    }
    try (InputStream in = Files.newInputStream(options.environment().path(file))) {
      return read(in);
    }
  }

  private HistoryFile read(InputStream in) throws IOException {
    HistoryFormat format = choice.format().orElse(null);
    return format == null ? HistoryFile.read(in) : new HistoryFile(format, format.read(in));
  }

  private String whyUnreadable(String file, IOException thrown) {
    if (!file.equals(STANDARD_INPUT) && Files.isDirectory(options.environment().path(file))) {
      return "cannot be read: it is a folder; name a file";
    }
    return switch (thrown) {
      case NoSuchFileException _ -> "cannot be read: there is no such file";
      case AccessDeniedException _ -> "cannot be read: permission denied";
      default -> "cannot be read: " + Reasons.of(thrown);
    };
  }

  private void draw(Supplier<String> html) {
    if (report == null) {
      return;
    }
    Path page = options.environment().path(report);
    try {
      Files.writeString(page, html.get());
    } catch (IOException e) {
      reportFailed = true;
      options.environment().err().println("cannot write the report " + page + ": " + Reasons.of(e));
    }
  }

  private Linearizability<?> checker(Model<?> chosen) {
    Linearizability<?> checker =
        Linearizability.of(chosen).algorithm(chosenAlgorithm()).timeout(timeout());
    if (memoryMib == null) {
      return checker;
    }
    if (memoryMib < 1) {
      throw new IllegalArgumentException("--memory is " + memoryMib + "; expected at least 1");
    }
    return checker.memoryBytes(Math.min(memoryMib, Long.MAX_VALUE >> 20) << 20);
  }

  /** The default of --timeout is meant for calls to a store. */
  private Duration timeout() {
    boolean given = spec.commandLine().getParseResult().hasMatchedOption("--timeout");
    return given ? options.timeout() : STANDARD_TIMEOUT;
  }

  private Algorithm chosenAlgorithm() {
    return Arrays.stream(Algorithm.values())
        .filter(each -> each.label().equals(algorithm))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown algorithm '"
                        + algorithm
                        + "'; expected one of "
                        + Arrays.stream(Algorithm.values())
                            .map(Algorithm::label)
                            .collect(Collectors.joining(", "))));
  }
}
