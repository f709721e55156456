package dev.palisade.compatibility.stored;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Runs {@code round.script} against a node of the release; its head describes the language. */
final class Scenario {
  private static final Pattern LINE =
      Pattern.compile("(?:(\\w+) = )?(?:as (\\S+) )?(once )?((\\w+) .*?)(?: -> (\\w+))?");
  private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)\\.([\\w.]+)");
  private static final Pattern SECRET = Pattern.compile("(TOKEN|PASSWORD)\\(([\\w-]+)\\)");
  private static final int PASSWORD_ITERATIONS = 100_000;

  /** The answers that the script has named. */
  private final Map<String, Message> named = new HashMap<>();

  private final List<String> retries = new ArrayList<>();
  private int round;
  private long sequence;

  /** Runs the script once more, with other names. */
  void runRound(RunningNode node, Wire wire, Path dataFolder) throws Exception {
    round++;
    sequence = 0;
    if (round == 1) {
      run(wire, "as nobody change_access { put_principal { name: 'admin' roles: 'root' } }");
      run(
          wire,
          "as nobody change_access { add_credential { principal: 'admin' credential { TOKEN("
              + Wire.ADMIN
              + ") } } }");
    }
    long firstIndex = Wire.number(wire.call("Node/Status", ""), "last_index") + 1;
    for (String line : Recording.resource("round.script")) {
      if (line.startsWith("await ")) {
        long code = Long.parseLong(line.split(" ", -1)[2]);
        node.await("to log command " + code, () -> hasLogged(dataFolder, firstIndex, code));
      } else if (!line.isBlank() && !line.startsWith("//")) {
        run(wire, line);
      }
    }
  }

  private static boolean hasLogged(Path dataFolder, long firstIndex, long code) throws IOException {
    return Internals.entriesOf(dataFolder).stream()
        .filter(entry -> entry.index() >= firstIndex && entry.kind() == LogEntry.COMMAND)
        .anyMatch(entry -> entry.command().number() == code);
  }

  private void run(Wire wire, String line) throws Exception {
    Matcher parts = LINE.matcher(expand(line));
    if (!parts.matches()) {
      throw new IllegalArgumentException("invalid line of the script: " + line);
    }
    String operation = parts.group(4);
    if (parts.group(3) != null) {
      operation =
          expand("once { session: $session.session sequence: " + ++sequence + " } ") + operation;
      retries.add(operation);
    }
    Message result =
        wire.execute(Objects.requireNonNullElse(parts.group(2), Wire.ADMIN), operation);
    if (!Wire.errorOf(result).equals(Objects.requireNonNullElse(parts.group(6), ""))) {
      throw new IllegalStateException("'" + line + "' got the unexpected answer " + result);
    }
    if (parts.group(1) != null) {
      named.put(parts.group(1), (Message) Wire.field(result, parts.group(5)));
    }
  }

  /** The mutations of all rounds whose answers a session has kept. */
  List<String> retries() {
    return retries;
  }

  /** Replaces the placeholders of a line by their values in the last round. */
  String expand(String line) throws GeneralSecurityException {
    String text =
        line.replace("@", Integer.toString(round)).replace("LONG_VALUE", "long".repeat(1_250));
    text =
        VARIABLE
            .matcher(text)
            .replaceAll(
                variable -> {
                  Message answer = Objects.requireNonNull(named.get(variable.group(1)), line);
                  return Long.toString(Wire.number(answer, variable.group(2)));
                });
    Matcher secret = SECRET.matcher(text);
    if (!secret.find()) {
      return text;
    }
    String proof =
        secret.group(1).equals("TOKEN") ? tokenOf(secret.group(2)) : passwordOf(secret.group(2));
    return text.replace(secret.group(), proof);
  }

  private static String tokenOf(String token) throws GeneralSecurityException {
    byte[] digest =
        MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
    return "token_digest: '" + HexFormat.of().formatHex(digest) + "'";
  }

  private static String passwordOf(String password) throws GeneralSecurityException {
    String salt = "salt of 16 bytes";
    PBEKeySpec spec =
        new PBEKeySpec(
            password.toCharArray(),
            salt.getBytes(StandardCharsets.UTF_8),
            PASSWORD_ITERATIONS,
            512);
    byte[] hash =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(spec).getEncoded();
    return "password { iterations: %d salt: '%s' hash: '%s' }"
        .formatted(PASSWORD_ITERATIONS, salt, TextFormat.escapeBytes(hash));
  }
}
