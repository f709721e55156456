package dev.palisade.kv.server.service;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.load.ClientTrail.KeyLock;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.store.TermStart;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Calls that wait for this node's status. They all get the same one, so that the applying thread
 * builds one status between two batches, however many calls there are. Thread-safe.
 */
final class StatusCalls {
  private record Call(LoopObserver<StatusResponse> observer, Proof caller, boolean wantsTerms) {}

  private final Supplier<KvStateMachine> machine;
  private final Supplier<List<KeyLock>> keyLocks;
  private List<Call> waiting = new ArrayList<>();

  StatusCalls(Supplier<KvStateMachine> machine, Supplier<List<KeyLock>> keyLocks) {
    this.machine = machine;
    this.keyLocks = keyLocks;
  }

  /** Adds a call; returns true if it is the first one, which must ask for the status. */
  synchronized boolean add(LoopObserver<StatusResponse> call, Proof caller, boolean wantsTerms) {
    waiting.add(new Call(call, caller, wantsTerms));
    return waiting.size() == 1;
  }

  private synchronized List<Call> take() {
    List<Call> calls = waiting;
    waiting = new ArrayList<>();
    return calls;
  }

  void answer(StatusResponse status) {
    List<Call> calls = take();
    StatusResponse withTerms =
        calls.stream().anyMatch(Call::wantsTerms) ? withTerms(status) : status;
    KvStateMachine state = machine.get();
    List<byte[]> mixed =
        MixedLocks.among(keyLocks.get(), state.ownership(), System.currentTimeMillis());
    for (Call call : calls) {
      call.observer.answer(
          ValueProofs.addedTo(
              call.wantsTerms ? withTerms : status,
              "mixed-locks",
              mixed,
              state.policy(),
              call.caller));
    }
  }

  private StatusResponse withTerms(StatusResponse status) {
    StatusResponse.Builder more = status.toBuilder();
    for (TermStart start : machine.get().termStarts()) {
      more.addTermStartsBuilder().setTerm(start.term()).setIndex(start.index()).setHlc(start.hlc());
    }
    return more.build();
  }

  void refuse(Error why) {
    take().forEach(call -> call.observer.refuse(why));
  }
}
