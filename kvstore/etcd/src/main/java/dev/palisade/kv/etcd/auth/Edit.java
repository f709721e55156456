package dev.palisade.kv.etcd.auth;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.InvalidReason;
import dev.palisade.proto.kv.Operation;
import io.grpc.StatusRuntimeException;
import java.util.function.Function;

/**
 * One change of users or roles. etcd adds and removes single items, and the store replaces whole
 * roles and principals. So an edit reads them, and writes on the condition that nothing has changed
 * since; otherwise it begins again.
 */
final class Edit {
  /** Each round lets one of the concurrent edits through. */
  private static final int MOST_ROUNDS = 256;

  /** What an edit does next. */
  sealed interface Step {
    Step DONE = new Done();

    /** The roles are as the caller wants them. */
    record Done() implements Step {}

    record Refused(StatusRuntimeException error) implements Step {
      Refused(AuthError error) {
        this(error.exception());
      }
    }

    /** A change after which the edit looks at the roles again. */
    record Prepare(ChangeAccessRequest.Builder change) implements Step {}

    /** The change that completes the edit. */
    record Finish(ChangeAccessRequest.Builder change) implements Step {}
  }

  private final EtcdCall<?> call;
  private final Function<Listing, Step> plan;
  private final Runnable done;
  private int lostRounds;

  Edit(EtcdCall<?> call, Function<Listing, Step> plan, Runnable done) {
    this.call = call;
    this.plan = plan;
    this.done = done;
  }

  void run() {
    Listing.read(
        call,
        listing -> {
          switch (plan.apply(listing)) {
            case Step.Done() -> done.run();
            case Step.Refused(var error) -> call.fail(error);
            case Step.Prepare(var change) -> write(change, listing, this::run);
            case Step.Finish(var change) -> write(change, listing, done);
          }
        });
  }

  private void write(ChangeAccessRequest.Builder change, Listing read, Runnable then) {
    call.attempt(
        Operation.newBuilder().setChangeAccess(change.setIfVersion(read.all().getVersion())),
        result -> {
          if (!result.hasError()) {
            then.run();
          } else if (result.getError().getReason() != InvalidReason.CHANGED) {
            call.fail(result.getError());
          } else if (++lostRounds < MOST_ROUNDS) {
            run();
          } else {
            call.fail(AuthError.BUSY.exception());
          }
        });
  }
}
