package dev.palisade.kv.etcd.kv;

import dev.palisade.kv.edge.read.LongAnswer;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.kv.etcd.call.LongMessage;
import dev.palisade.kv.state.keys.AnswerBudget;
import dev.palisade.kv.state.keys.DeferredPairs;
import dev.palisade.kv.state.keys.PairSource;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.DeleteRangeResponse;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.PutResponse;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.ResponseOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Lays out one long answer: it takes the outline, which has no pairs and no counts, and puts those
 * at their places.
 */
final class KvLayout {
  private final LongAnswer answer;
  private final Iterator<PairSource> sources;
  private final boolean isOfWrite;
  private long sortedBytes;

  KvLayout(LongAnswer answer, boolean isOfWrite) {
    this.answer = answer;
    this.isOfWrite = isOfWrite;
    sources = answer.sources().iterator();
  }

  List<MessagePart> of(RangeRequest request, RangeResponse outline) {
    if (FenceKeys.isFence(request.getKey())) {
      return List.of(MessagePart.of(outline::toByteString));
    }
    DeferredPairs pairs = answer.pairs(new RangeShape(request).selectionOf(sources.next()));
    return List.of(
        MessagePart.of(outline::toByteString),
        new PairsPart(RangeResponse.KVS_FIELD_NUMBER, pairs, answer::nextPieceBytes, this::sorted),
        MessagePart.of(
            () ->
                RangeResponse.newBuilder()
                    .setMore(pairs.hasMore())
                    .setCount(pairs.count())
                    .build()
                    .toByteString()));
  }

  List<MessagePart> of(PutRequest request, PutResponse outline) {
    MessagePart head = MessagePart.of(outline::toByteString);
    return request.getPrevKv() && !FenceKeys.isFence(request.getKey())
        ? List.of(head, previous(PutResponse.PREV_KV_FIELD_NUMBER))
        : List.of(head);
  }

  List<MessagePart> of(DeleteRangeRequest request, DeleteRangeResponse outline) {
    MessagePart head = MessagePart.of(outline::toByteString);
    return request.getPrevKv() && !FenceKeys.isFence(request.getKey())
        ? List.of(head, previous(DeleteRangeResponse.PREV_KVS_FIELD_NUMBER))
        : List.of(head);
  }

  List<MessagePart> of(TxnRequest request, TxnResponse outline) {
    List<RequestOp> ran =
        outline.getSucceeded() ? request.getSuccessList() : request.getFailureList();
    List<MessagePart> parts = new ArrayList<>();
    parts.add(MessagePart.of(outline.toBuilder().clearResponses().build()::toByteString));
    for (int i = 0; i < ran.size(); i++) {
      ResponseOp each = outline.getResponses(i);
      List<MessagePart> operation =
          nested(each.getResponseCase().getNumber(), of(ran.get(i), each));
      parts.addAll(nested(TxnResponse.RESPONSES_FIELD_NUMBER, operation));
    }
    return parts;
  }

  private List<MessagePart> of(RequestOp request, ResponseOp outline) {
    return switch (outline.getResponseCase()) {
      case RESPONSE_RANGE -> of(request.getRequestRange(), outline.getResponseRange());
      case RESPONSE_PUT -> of(request.getRequestPut(), outline.getResponsePut());
      case RESPONSE_DELETE_RANGE ->
          of(request.getRequestDeleteRange(), outline.getResponseDeleteRange());
      case RESPONSE_TXN -> of(request.getRequestTxn(), outline.getResponseTxn());
      case RESPONSE_NOT_SET -> throw new IllegalStateException("an operation has no result");
    };
  }

  private MessagePart previous(int field) {
    return new PairsPart(field, answer.pairs(sources.next()), answer::nextPieceBytes, this::sorted);
  }

  /** A message with a longer field than an int can say is refused, so that head is never sent. */
  private static List<MessagePart> nested(int field, List<MessagePart> content) {
    List<MessagePart> parts = new ArrayList<>();
    parts.add(
        MessagePart.of(() -> LongMessage.fieldHead(field, (int) MessagePart.lengthOf(content))));
    parts.addAll(content);
    return parts;
  }

  /** A write cannot be refused any more: its entry has checked this limit. */
  private void sorted(long bytes) {
    sortedBytes += bytes;
    if (sortedBytes > AnswerBudget.SORTED_BYTES && !isOfWrite) {
      throw EtcdErrors.own(
          Status.INVALID_ARGUMENT,
          "the keys or values to sort exceed %,d bytes; read the range in the order of keys, or give a small limit"
              .formatted(AnswerBudget.SORTED_BYTES));
    }
  }
}
