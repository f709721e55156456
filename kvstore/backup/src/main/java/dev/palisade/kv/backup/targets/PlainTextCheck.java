package dev.palisade.kv.backup.targets;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;

/**
 * Lets no request leave this machine without TLS. It looks at each request, because the SDK also
 * takes an endpoint from its own variables and files.
 */
final class PlainTextCheck implements ExecutionInterceptor {
  @Override
  public void beforeTransmission(
      Context.BeforeTransmission context, ExecutionAttributes attributes) {
    SdkHttpRequest request = context.httpRequest();
    if (request.protocol().equals("http") && !isLoopback(request.host())) {
      throw NonRetryableException.create(
          "refused to use http://%s without TLS: anyone on the network could read and change the backup; use an https:// endpoint, or allow this with --insecure=true"
              .formatted(request.host()));
    }
  }

  /** A name that does not resolve could become any address. */
  private static boolean isLoopback(String host) {
    try {
      return Arrays.stream(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
