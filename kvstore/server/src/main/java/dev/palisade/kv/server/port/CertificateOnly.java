package dev.palisade.kv.server.port;

import dev.palisade.kv.access.Proof;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import javax.net.ssl.SSLSession;

/** Identifies a caller by the certificate of its connection. Stateless. */
public final class CertificateOnly implements ServerInterceptor {
  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    if (ClientConnection.current().isAnonymous(session)) {
      call.close(Status.UNAUTHENTICATED.withDescription("show a certificate"), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    Proof proof = ClientConnection.current().certificate(session);
    return Contexts.interceptCall(
        Context.current().withValue(AccessGuard.PROOF, proof), call, headers, next);
  }
}
