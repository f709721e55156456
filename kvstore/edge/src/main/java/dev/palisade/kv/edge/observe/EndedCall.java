package dev.palisade.kv.edge.observe;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation.RequestCase;
import dev.palisade.proto.kv.StageTime;
import dev.palisade.raft.replica.ProposalStages;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call that was refused with evidence, took long, or belongs to a trace.
 *
 * @param subject a key, or the name of a fence or a lock; may be empty
 * @param clientSpan the traceparent that the client sent; empty if there is none
 * @param span the traceparent of this node's span for the call; empty if it is not traced
 * @param isNotable whether an operator may want to look at it, traced or not
 * @param arrivedNanos in monotonic nanoseconds
 * @param stages in order of time
 * @param proposal the proposal that it was part of; null if it was not proposed
 * @param error null if it succeeded
 */
public record EndedCall(
    RequestCase kind,
    ByteString subject,
    ClientName caller,
    String clientSpan,
    String span,
    boolean isNotable,
    long arrivedNanos,
    long tookNanos,
    List<StageTime> stages,
    @Nullable ProposalStages proposal,
    @Nullable Error error) {}
