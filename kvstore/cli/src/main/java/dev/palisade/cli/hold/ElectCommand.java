package dev.palisade.cli.hold;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.DurationText;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.local.AtExit;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.ElectionListener;
import dev.palisade.client.FenceToken;
import dev.palisade.client.Leader;
import dev.palisade.client.Leadership;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RefusedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the leader of an election, or takes part in it. */
@Command(
    name = "elect",
    description = {
      "Show the leader of an election, or take part in it.",
      "",
      "  palisade elect scheduler              # who leads; exits with 3 if there is no leader",
      "  palisade elect scheduler --observe    # a line for each change, until Ctrl-C",
      "  palisade elect scheduler node-7       # be a candidate, until Ctrl-C"
    })
public final class ElectCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Parameters(index = "0", paramLabel = "ELECTION", description = "Name of the election.")
  private String election = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "CANDIDATE",
      description = "Be a candidate with this name.")
  private @Nullable String candidate;

  @Option(names = "--observe", description = "Print the leader now and after each change.")
  private boolean observe;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      converter = DurationText.class,
      defaultValue = "10s",
      description =
          "How long a failed candidate may remain the leader (default: ${DEFAULT-VALUE}).")
  private Duration ttl = Duration.ofSeconds(10);

  /** With the options of all commands. */
  public ElectCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (observe && candidate != null) {
      throw new IllegalArgumentException("give either a candidate or --observe");
    }
    try (PalisadeClient client =
            candidate == null ? Connection.open(options) : Standby.connect(options, () -> true);
        AtExit giveBack = new AtExit(client::close)) {
      if (candidate != null) {
        return campaign(client, candidate);
      }
      return observe ? observe(client) : showLeader(client);
    }
  }

  private int showLeader(PalisadeClient client) {
    Leader leader =
        client
            .elections()
            .leader(election)
            .orElseThrow(
                () ->
                    new CommandFailed(
                        ExitCode.NOT_FOUND, "election '" + election + "' has no leader"));
    show(Optional.of(leader));
    return ExitCode.OK;
  }

  private void show(Optional<Leader> leader) {
    options.show(
        () ->
            leader
                .map(
                    each ->
                        Json.object()
                            .put("leader", each.name())
                            .put("token", each.token().token())
                            .put("value", each.value().asText())
                            .put("since", HlcText.show(each.since().bits())))
                .orElse(Json.object().put("leader", "")),
        () ->
            leader
                .map(
                    each ->
                        BytesText.showName(each.name())
                            + " leads with token "
                            + each.token().token()
                            + " since "
                            + HlcText.show(each.since().bits())
                            + "\n")
                .orElse("no leader\n"));
  }

  private int observe(PalisadeClient client) throws InterruptedException {
    Standby.noteOutage(options, client, election, "");
    CountDownLatch ended = new CountDownLatch(1);
    client
        .elections()
        .observe(election)
        .subscribe(
            new Flow.Subscriber<Optional<Leader>>() {
              @Override
              public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
              }

              @Override
              public void onNext(Optional<Leader> leader) {
                show(leader);
              }

              @Override
              public void onError(Throwable failure) {
                options.note(String.valueOf(failure.getMessage()));
                ended.countDown();
              }

              @Override
              public void onComplete() {
                ended.countDown();
              }
            });
    ended.await();
    return ExitCode.ERROR;
  }

  private int campaign(PalisadeClient client, String name) throws InterruptedException {
    Standby.noteOutage(options, client, election, "");
    BlockingQueue<RefusedException> refusals = new LinkedBlockingQueue<>();
    ElectionListener listener =
        new ElectionListener() {
          @Override
          public void onElected(FenceToken token) {
            options.show(
                () -> Json.object().put("elected", true).put("token", token.token()),
                () -> "elected, token " + token.token() + "\n");
          }

          @Override
          public void onRevoked(LossReason reason) {
            options.show(
                () -> Json.object().put("elected", false).put("reason", reason.name()),
                () -> "revoked: " + reason + "\n");
          }

          @Override
          public void onRefused(RefusedException refusal) {
            refusals.add(refusal);
          }
        };
    try (Leadership leadership =
        client.elections().join(election, AcquireOptions.ttl(ttl).holder(name), listener)) {
      throw refusals.take(); // Otherwise until Ctrl-C.
    }
  }
}
