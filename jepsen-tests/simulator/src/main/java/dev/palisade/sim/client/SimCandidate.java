package dev.palisade.sim.client;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Bytes;
import dev.palisade.client.ElectionListener;
import dev.palisade.client.FenceToken;
import dev.palisade.client.Leadership;
import dev.palisade.client.LossReason;
import dev.palisade.sim.oracle.Claims;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.world.Rng;
import java.util.Optional;

/**
 * A part of an application that stands for election. It proclaims values, resigns, leaves and joins
 * again, and sometimes its probe fails. Not thread-safe.
 */
final class SimCandidate {
  static final String ELECTION = "scheduler";

  private final SimApplication application;
  private final Rng rng;
  private boolean isHealthy = true;
  private Member member;

  SimCandidate(SimApplication application) {
    this.application = application;
    rng = application.rng();
    member = new Member();
    actLater();
  }

  /** Its token while it leads. */
  Optional<FenceToken> token() {
    return member.leadership.token();
  }

  void leave() {
    member.hasLeft = true;
    token().ifPresent(token -> member.givenUpToken = token.token());
    member.leadership.close();
  }

  private void actLater() {
    application.after(rng.around(1_500), this::act);
  }

  private void act() {
    isHealthy = true;
    if (application.isStopping()) {
      return;
    }
    if (rng.chance(0.1)) {
      application.note("leaves the election and joins again");
      leave();
      member = new Member();
    } else if (rng.chance(0.15)) {
      application.note("makes no progress");
      isHealthy = false;
    } else {
      token().ifPresent(this::lead);
    }
    actLater();
  }

  private void lead(FenceToken token) {
    if (rng.chance(0.4)) {
      application.note("resigns " + token);
      member.endedToken = token.token();
      member.givenUpToken = token.token();
      member.leadership.resign();
    } else {
      var unused = member.leadership.proclaimAsync(proclamation(application.name(), token));
    }
  }

  /** The only value that a leader proclaims. */
  static Bytes proclamation(String leader, FenceToken token) {
    return Bytes.of(leader + " " + token);
  }

  /** The time from joining the election to leaving it. */
  private final class Member implements ElectionListener {
    private final Leadership leadership;
    private long electedToken;

    /** The application knows that it no longer leads with this token or an earlier one. */
    private long endedToken;

    private long givenUpToken;
    private boolean hasLeft;

    Member() {
      AcquireOptions options =
          AcquireOptions.ttl(application.anyTtl())
              .holder(application.name())
              .renewWhile(() -> isHealthy);
      leadership = application.client().elections().join(ELECTION, options, this);
    }

    @Override
    public void onElected(FenceToken token) {
      application.note("is elected with " + token);
      if (givenUpToken == token.token()) {
        application.violated(
            Oracle.HOLDERS_KNOW, "hears of " + token + " after it has given it up");
      }
      electedToken = token.token();
      application.callBack(() -> claim(token));
    }

    private void claim(FenceToken token) {
      Claims.Holder holder =
          application.holder(
              () -> leadership.token().equals(Optional.of(token)),
              () -> hasLeft || endedToken >= token.token());
      application.claims().add(application.name(), ELECTION, token.token(), Claims.WHOLE, holder);
    }

    @Override
    public void onRevoked(LossReason reason) {
      application.note("no longer leads: " + reason);
      endedToken = Math.max(endedToken, electedToken);
    }
  }
}
