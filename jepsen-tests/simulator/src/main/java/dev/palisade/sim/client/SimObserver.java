package dev.palisade.sim.client;

import dev.palisade.client.FenceToken;
import dev.palisade.client.Leader;
import dev.palisade.sim.oracle.Oracle;
import java.util.Optional;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** A part of an application that observes who leads, and is slow at times. Not thread-safe. */
final class SimObserver implements Flow.Subscriber<Optional<Leader>> {
  private final SimApplication application;
  private Flow.@Nullable Subscription subscription;
  private Optional<FenceToken> seen = Optional.empty();

  /** Leaders with lower tokens were replaced, or were seen to end. */
  private long lowestToken;

  SimObserver(SimApplication application) {
    this.application = application;
    application.client().elections().observe(SimCandidate.ELECTION).subscribe(this);
  }

  /** The token of the leader, as far as it knows. */
  Optional<FenceToken> seen() {
    return seen;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    this.subscription = subscription;
    askForMore();
  }

  private void askForMore() {
    if (subscription != null) {
      subscription.request(1);
    }
  }

  @Override
  public void onNext(Optional<Leader> leader) {
    if (leader.isPresent()) {
      check(leader.get());
    } else if (seen.isPresent()) {
      lowestToken++;
    }
    seen = leader.map(Leader::token);
    application.after(application.rng().chance(0.2) ? 1_000 : 0, this::askForMore);
  }

  private void check(Leader leader) {
    if (leader.token().token() < lowestToken) {
      fail("sees " + leader.token() + " after that leadership has ended");
    }
    lowestToken = leader.token().token();
    if (!leader.value().isEmpty()
        && !leader.value().equals(SimCandidate.proclamation(leader.name(), leader.token()))) {
      fail("sees " + leader.token() + " with the value '" + leader.value().asText() + "'");
    }
  }

  @Override
  public void onError(Throwable failure) {
    fail("was ended by: " + failure.getMessage());
  }

  @Override
  public void onComplete() {
    fail("was ended although its client is open");
  }

  private void fail(String what) {
    application.violated(Oracle.OBSERVERS, "has an observer that " + what);
  }
}
