package dev.palisade.compatibility.stored;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns {@code conversation.script} into {@link Questions} for a new cluster of the release; its
 * head describes the language. The requests are frozen with their answers, and need no script
 * afterwards.
 */
final class Conversation {
  private static final Pattern LINE =
      Pattern.compile("(?:(\\w+) = )?(?:as (\\S+) )?(.*?)(?: -> (.+))?");
  private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");
  private static final Pattern BASE64 = Pattern.compile("BASE64\\((.*?)\\)");

  private final Questions questions;
  private final Map<String, Long> revisions = new HashMap<>();

  Conversation(Questions questions) {
    this.questions = questions;
  }

  void run() throws Exception {
    RandomTransactions random = new RandomTransactions();
    for (String line : Recording.resource("conversation.script")) {
      if (line.startsWith("random ")) {
        for (int left = Integer.parseInt(line.split(" ", 2)[1]); left > 0; left--) {
          questions.ask(Wire.NOBODY, expand(random.next(questions.revision())));
        }
      } else if (!line.isBlank() && !line.startsWith("//")) {
        ask(line);
      }
    }
  }

  private void ask(String line) throws Exception {
    Matcher parts = LINE.matcher(expand(line));
    if (!parts.matches()) {
      throw new IllegalArgumentException("invalid line of the script: " + line);
    }
    String answer =
        questions.ask(Objects.requireNonNullElse(parts.group(2), Wire.NOBODY), parts.group(3));
    String expected = parts.group(4);
    if (expected == null ? answer.matches("(status|error) .*") : !answer.contains(expected)) {
      throw new IllegalStateException("'" + line + "' got the unexpected answer " + answer);
    }
    if (parts.group(1) != null) {
      revisions.put(parts.group(1), questions.revision());
    }
  }

  private String expand(String line) {
    String text =
        VARIABLE
            .matcher(line)
            .replaceAll(
                name -> Objects.requireNonNull(revisions.get(name.group(1)), line).toString());
    return BASE64
        .matcher(text)
        .replaceAll(
            plain ->
                '"'
                    + Base64.getEncoder()
                        .encodeToString(plain.group(1).getBytes(StandardCharsets.UTF_8))
                    + '"');
  }
}
