package dev.palisade.kv.etcd.lease;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.kv.MessageFromView;
import dev.palisade.kv.etcd.kv.MessagePart;
import dev.palisade.kv.state.StateView;
import dev.palisade.proto.etcd.LeaseLeasesResponse;
import dev.palisade.proto.etcd.LeaseStatus;
import dev.palisade.raft.Invariant;
import java.util.List;

/** The ids of more leases than a page holds, read from a view of this node. */
final class LeaseList implements MessagePart {
  /** What an id takes in the heap while its piece is made. */
  private static final int ID_BYTES = 64;

  private final int idsOfPiece;
  private long lastId;
  private long length;

  private LeaseList(int pieceBytes) {
    idsOfPiece = Math.ceilDiv(pieceBytes, ID_BYTES);
  }

  /** Ends a call that has shown its right to list all leases. */
  static void send(EtcdNode node, EtcdCall<LeaseLeasesResponse> call) {
    MessageFromView.sendFromCurrentView(
        call,
        pieceBytes -> {
          LeaseLeasesResponse outline =
              LeaseLeasesResponse.newBuilder().setHeader(node.header()).build();
          return List.of(MessagePart.of(outline::toByteString), new LeaseList(pieceBytes));
        });
  }

  static LeaseLeasesResponse.Builder messageOf(List<Long> ids) {
    LeaseLeasesResponse.Builder message = LeaseLeasesResponse.newBuilder();
    ids.forEach(id -> message.addLeases(LeaseStatus.newBuilder().setID(id)));
    return message;
  }

  @Override
  public boolean measure(StateView view) {
    List<Long> ids = next(view);
    length += messageOf(ids).build().getSerializedSize();
    return ids.isEmpty();
  }

  @Override
  public long foundBytes() {
    return length;
  }

  @Override
  public ByteString read(StateView view) {
    List<Long> ids = next(view);
    Invariant.check(!ids.isEmpty(), "a view has the leases that were measured");
    return messageOf(ids).build().toByteString();
  }

  /** After the last ids come none, and then the first ones again. */
  private List<Long> next(StateView view) {
    List<Long> ids = view.leasesAfter(lastId, idsOfPiece);
    lastId = ids.isEmpty() ? 0 : ids.getLast();
    return ids;
  }
}
