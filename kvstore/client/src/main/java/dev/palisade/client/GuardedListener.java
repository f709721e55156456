package dev.palisade.client;

import dev.palisade.proto.kv.Operation;

/** Logs what a listener throws, so that its call and the other listeners go on. */
record GuardedListener(CallListener listener) implements CallListener {
  @Override
  public End began(Operation request) {
    End end = Callbacks.get(listener, () -> listener.began(request), (answer, failure) -> {});
    return (answer, failure) -> Callbacks.run(listener, () -> end.ended(answer, failure));
  }
}
