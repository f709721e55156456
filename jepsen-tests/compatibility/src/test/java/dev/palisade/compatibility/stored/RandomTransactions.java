package dev.palisade.compatibility.stored;

import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Draws transactions for a {@link Conversation}, on a few keys, so that their parts meet. The
 * script provides the leases 1 and -2, the fence {@code r} with the tokens {@code $stale} and
 * {@code $live}, which protects {@code r/x}, and the lock {@code m} with {@code $holder} and {@code
 * $waiter}, which protects {@code r/y}.
 */
final class RandomTransactions {
  private enum Dialect {
    ETCD,
    WHOLE,

    /** The native transaction of 0.1.0. */
    PLAIN
  }

  private static final int MOST_DEPTH = 2;

  private final Random random = new Random(1);
  private Dialect dialect = Dialect.ETCD;
  private long revision;

  /** A question for a store at this revision. */
  String next(long atRevision) {
    revision = atRevision;
    dialect = Dialect.values()[random.nextInt(Dialect.values().length)];
    String token = oneOf("$live", "$live", "$live", "$stale");
    String guard = oneIn(5, " guards { fence: 'r' token: " + token + " }");
    return switch (dialect) {
      case ETCD -> "etcd" + oneIn(5, " fence r=" + token) + " KV/Txn {" + choice(0) + " }";
      case WHOLE -> "txn { whole: true" + choice(0) + guard + " }";
      case PLAIN -> "txn {" + choice(0) + guard + " }";
    };
  }

  private String choice(int depth) {
    return repeated(random.nextInt(3), word("compare", "compares"), this::compare)
        + repeated(random.nextInt(1, 4), "success", () -> step(depth))
        + repeated(random.nextInt(3), "failure", () -> step(depth));
  }

  private String compare() {
    boolean isPlain = dialect == Dialect.PLAIN;
    if (!isPlain && random.nextInt(3) == 0) {
      return ownership();
    }
    String target =
        switch (random.nextInt(isPlain ? 4 : 5)) {
          case 0 -> " target: VALUE" + value();
          case 1 -> " target: VERSION " + word("version: ", "number: ") + random.nextInt(3);
          case 2 -> created(oneOf("0", recent()));
          case 3 -> modified(recent());
          default -> " target: LEASE " + word("lease: ", "number: ") + oneOf("0", "1", "-2");
        };
    return key()
        + unlessPlain(oneIn(4, end()))
        + target
        + word(" result: ", " operator: ")
        + oneOf("EQUAL", "NOT_EQUAL", "GREATER", "LESS");
  }

  private String ownership() {
    String token = oneOf("$live", "$live", "$live", "$stale");
    String ofFence =
        word(
            "key: 'palisade/fences/r'" + modified(token),
            "key: 'r' target: TOKEN number: " + token);
    return oneOf(
        ofFence,
        ofFence,
        "key: 'm/1'" + created("$holder"),
        "key: 'm/1'" + modified("$holder"),
        "key: 'm/2'" + created("$waiter"));
  }

  private String created(String number) {
    return word(" target: CREATE create_revision: ", " target: CREATE_REVISION number: ") + number;
  }

  private String modified(String number) {
    return word(" target: MOD mod_revision: ", " target: MOD_REVISION number: ") + number;
  }

  private String step(int depth) {
    String previous = oneIn(2, word(" prev_kv: true", " return_previous: true"));
    return switch (random.nextInt(dialect == Dialect.PLAIN || depth == MOST_DEPTH ? 8 : 10)) {
      case 0, 1, 2, 3 -> field(word("request_put", "put"), put() + previous);
      case 4 -> field(word("request_delete_range", "delete"), key() + oneIn(3, end()) + previous);
      case 5 -> field(word("request_range", "get"), key());
      case 6, 7 -> field(word("request_range", "range"), range());
      default -> field(word("request_txn", "txn"), choice(depth + 1));
    };
  }

  private String put() {
    String keptValue = unlessPlain(oneIn(10, word(" ignore_value: true", " keep_value: true")));
    String keptLease = unlessPlain(oneIn(10, word(" ignore_lease: true", " keep_lease: true")));
    String lease = random.nextInt(10) == 0 ? "404" : oneOf("1", "-2");
    return key()
        + (keptValue.isEmpty() ? value() : keptValue)
        + (keptLease.isEmpty() ? oneIn(3, " lease: " + lease) : keptLease);
  }

  private String range() {
    String order =
        word(
            " sort_target: " + oneOf("KEY", "VERSION", "CREATE", "MOD", "VALUE"),
            " order: " + oneOf("KEY", "VERSION", "CREATE_REVISION", "MOD_REVISION", "VALUE"));
    String bound =
        oneOf(" min_mod", " max_mod", " min_create", " max_create") + "_revision: " + recent();
    String selection = order + oneIn(3, bound);
    return oneOf("key: 'r/'", key())
        + oneOf(" range_end: 'r0'", end())
        + oneIn(2, " limit: " + random.nextInt(1, 4))
        + oneIn(5, " keys_only: true")
        + oneIn(8, " count_only: true")
        + oneIn(2, word(" sort_order: " + oneOf("ASCEND", "DESCEND"), " descending: true"))
        + unlessPlain(word(selection, " whole {" + selection + " }"))
        + unlessPlain(oneIn(5, word(" revision: ", " at_revision: ") + recent()));
  }

  private String key() {
    String letters = "abcdefghijx" + unlessPlain("y");
    return "key: 'r/" + letters.charAt(random.nextInt(letters.length())) + "'";
  }

  private String end() {
    return " range_end: 'r/" + oneOf("e", "h", "k", "y") + "'";
  }

  private String value() {
    return " value: '" + oneOf("", "1", "2", "\\377") + "'";
  }

  /** Rarely the next revision, which does not exist yet. */
  private String recent() {
    return Long.toString(revision + 1 - random.nextInt(12));
  }

  private String word(String ofEtcd, String ofPalisade) {
    return dialect == Dialect.ETCD ? ofEtcd : ofPalisade;
  }

  private String unlessPlain(String text) {
    return dialect == Dialect.PLAIN ? "" : text;
  }

  private String oneIn(int cases, String text) {
    return random.nextInt(cases) == 0 ? text : "";
  }

  private String oneOf(String... texts) {
    return texts[random.nextInt(texts.length)];
  }

  private static String repeated(int count, String name, Supplier<String> content) {
    return Stream.generate(content)
        .limit(count)
        .map(each -> " " + field(name, each))
        .collect(Collectors.joining());
  }

  private static String field(String name, String content) {
    return name + " { " + content.strip() + " }";
  }
}
