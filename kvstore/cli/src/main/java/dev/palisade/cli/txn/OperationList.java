package dev.palisade.cli.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reads a list of operations with its nested transactions. Not thread-safe; use it once. */
final class OperationList {
  /** Of the store, with the outermost transaction. */
  private static final int MOST_LEVELS = 32;

  private static final Set<String> ENDS_OF_A_BRANCH = Set.of("else", "end");

  private final TxnLanguage language;
  private final String source;
  private final List<Words.Word> words;
  private int at;

  OperationList(TxnLanguage language, String source) {
    this.language = language;
    this.source = source;
    words = Words.of(source);
  }

  List<Operation> read() {
    List<Operation> operations = branch(1);
    if (hasMore()) {
      throw invalid("'" + words.get(at).text() + "' has no 'if'");
    }
    return operations;
  }

  private List<Operation> branch(int level) {
    List<Operation> operations = new ArrayList<>();
    while (hasMore() && !ENDS_OF_A_BRANCH.contains(words.get(at).keyword())) {
      if (take("if")) {
        operations.add(nested(level + 1));
      } else {
        List<Words.Word> statement = statement();
        operations.add(language.operation(statement, textOf(statement)));
      }
    }
    return operations;
  }

  private Operation nested(int level) {
    if (level > MOST_LEVELS) {
      throw new IllegalArgumentException(
          "the transaction has more than " + MOST_LEVELS + " levels; nest it less deeply");
    }
    List<Condition> conditions = new ArrayList<>();
    do {
      conditions.add(language.condition(textOf(statement())));
    } while (take("and"));
    require("then");
    List<Operation> then = branch(level);
    List<Operation> otherwise = take("else") ? branch(level) : List.of();
    require("end");
    return new Operation.If(conditions, then, otherwise);
  }

  /** Takes the words before the next semicolon. */
  private List<Words.Word> statement() {
    int from = at;
    while (at < words.size() && !words.get(at).keyword().equals(";")) {
      at++;
    }
    return words.subList(from, at);
  }

  private String textOf(List<Words.Word> statement) {
    return statement.isEmpty()
        ? ""
        : source.substring(statement.getFirst().from(), statement.getLast().toExclusive());
  }

  /** Skips semicolons, and says whether a word follows. */
  private boolean hasMore() {
    while (at < words.size() && words.get(at).keyword().equals(";")) {
      at++;
    }
    return at < words.size();
  }

  private boolean take(String keyword) {
    boolean isNext = hasMore() && words.get(at).keyword().equals(keyword);
    if (isNext) {
      at++;
    }
    return isNext;
  }

  private void require(String keyword) {
    if (!take(keyword)) {
      throw invalid("an 'if' lacks its '" + keyword + "'");
    }
  }

  private IllegalArgumentException invalid(String what) {
    return new IllegalArgumentException(
        "%s in '%s'; expected if CONDITION; [and CONDITION;] then OPERATIONS; [else OPERATIONS;] end"
            .formatted(what, source));
  }
}
