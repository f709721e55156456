package dev.palisade.cli.etcd;

import dev.palisade.kv.server.config.PortUrl;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** What etcd logs when it begins to serve. Test containers wait for these lines, in this form. */
public final class ReadyLines {
  private ReadyLines() {}

  public static List<String> of(List<PortUrl> urls, Instant now) {
    String head = "{\"level\":\"info\",\"ts\":\"" + now + "\",\"msg\":\"";
    List<String> lines = new ArrayList<>();
    lines.add(head + "ready to serve client requests\"}");
    lines.add(head + "grpc service status changed\",\"service\":\"\",\"status\":\"SERVING\"}");
    urls.stream()
        .map(url -> url.hasTls() ? "securely" : "insecurely; this is strongly discouraged!")
        .distinct()
        .forEach(how -> lines.add(head + "serving client traffic " + how + "\"}"));
    return lines;
  }
}
