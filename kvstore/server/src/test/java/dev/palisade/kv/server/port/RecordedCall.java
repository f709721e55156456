package dev.palisade.kv.server.port;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;

/** A call without a connection, which records how the server ends it. */
public final class RecordedCall<Q, R> extends ServerCall<Q, R> {
  final List<StatusRuntimeException> ends = new ArrayList<>();
  int readyBelowBytes = 32 << 10;
  private final MethodDescriptor<Q, R> method;

  public RecordedCall(MethodDescriptor<Q, R> method) {
    this.method = method;
  }

  @Override
  public void setOnReadyThreshold(int bytes) {
    readyBelowBytes = bytes;
  }

  @Override
  public void request(int messages) {}

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(R message) {}

  @Override
  public void close(Status status, Metadata trailers) {
    ends.add(status.asRuntimeException(trailers));
  }

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method;
  }
}
