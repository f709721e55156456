package dev.palisade.kv.server.service;

import com.google.protobuf.UnknownFieldSet;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.store.TermStart;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Calls that wait for this node's status. They all get the same one, so that the applying thread
 * builds one status between two batches, however many calls there are. Thread-safe.
 */
final class StatusCalls {
  private record Call(LoopObserver<StatusResponse> observer, StatusRequest request) {}

  private final Supplier<KvStateMachine> machine;
  private List<Call> waiting = new ArrayList<>();

  StatusCalls(Supplier<KvStateMachine> machine) {
    this.machine = machine;
  }

  /** Adds a call; returns true if it is the first one, which must ask for the status. */
  synchronized boolean add(LoopObserver<StatusResponse> call, StatusRequest request) {
    waiting.add(
        new Call(
            call,
            request.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()).build()));
    return waiting.size() == 1;
  }

  private synchronized List<Call> take() {
    List<Call> calls = waiting;
    waiting = new ArrayList<>();
    return calls;
  }

  /** Builds each form that a call wants once. */
  void answer(Supplier<StatusResponse> brief, Supplier<StatusResponse> whole) {
    Map<StatusRequest, StatusResponse> built = new HashMap<>();
    for (Call call : take()) {
      call.observer.answer(
          built.computeIfAbsent(
              call.request,
              wish ->
                  wish.getWithTermStarts()
                      ? withTerms(whole.get())
                      : (wish.getBrief() ? brief : whole).get()));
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
