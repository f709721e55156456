package dev.palisade.kv.server;

import dev.palisade.fuzz.Decoder;
import dev.palisade.fuzz.InputFile;
import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.raft.Membership;
import dev.palisade.raft.log.format.MembershipCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a file of settings. A refusal names the setting or the file. Settings that are accepted
 * give a configuration that fits into the log.
 */
public final class SettingsDecoder implements Decoder {
  private final InputFile input = new InputFile();

  @Override
  public boolean accepts(byte[] content) throws IOException {
    Path file = input.with(content);
    ServerConfig config;
    try {
      config = ServerConfig.load(Map.of(), Map.of(), Optional.of(file));
    } catch (IOException | IllegalArgumentException refused) {
      String message = String.valueOf(refused.getMessage());
      Decoder.check(
          message.contains(file.toString())
              || Arrays.stream(ConfigKey.values()).anyMatch(key -> message.contains(key.key())),
          "a refusal says what is wrong: " + refused);
      return false;
    }
    Membership membership = config.cluster().initialMembership();
    Decoder.check(config.own().id().equals(config.self()), "a node is one of the members");
    Decoder.check(
        MembershipCodec.decode(MembershipCodec.encode(membership)).equals(membership),
        "the log has the members as they were: " + membership);
    return true;
  }

  @Override
  public List<byte[]> examples() {
    String least =
        """
        node-id=1
        cluster-id=77
        data=/var/lib/palisade
        members=1=10.0.0.1:7000,10.0.0.1:7001;2=[::1]:7000,b.example:7001;3=c%2C,http://c:1,http://c:2
        """;
    String more =
        """
        # Comments are allowed.
        admin-listen=0.0.0.0:9000
        election-timeout-millis=500
        fence-command=/bin/off  --now
        tls=/etc/palisade\\u0020tls
        trace-to=http://collector:4318
        log-level : debug
        """;
    return List.of(
        least.getBytes(StandardCharsets.UTF_8), (least + more).getBytes(StandardCharsets.UTF_8));
  }
}
