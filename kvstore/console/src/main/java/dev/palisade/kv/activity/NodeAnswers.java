package dev.palisade.kv.activity;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * What several nodes have answered to one question.
 *
 * @param missing a sentence for each node that has not answered
 */
public record NodeAnswers<T>(List<T> answers, List<String> missing) {
  /**
   * Asks all at once.
   *
   * @param why describes a failure
   * @throws RuntimeException the failure of the first endpoint, if none answers
   */
  public static <T> NodeAnswers<T> ask(
      List<String> endpoints,
      Function<String, CompletableFuture<T>> question,
      Function<Throwable, String> why) {
    List<CompletableFuture<T>> asked = endpoints.stream().map(question).toList();
    List<T> answers = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    for (int i = 0; i < asked.size(); i++) {
      try {
        answers.add(asked.get(i).join());
      } catch (CompletionException failed) {
        missing.add(
            "the clients of %s are missing: %s"
                .formatted(endpoints.get(i), why.apply(asked.get(i).exceptionNow())));
      }
    }
    if (answers.isEmpty()) {
      throw unchecked(asked.getFirst().exceptionNow());
    }
    return new NodeAnswers<>(answers, missing);
  }

  /**
   * Asks one after the other, until one answers.
   *
   * @throws RuntimeException the failure of the first endpoint, if none answers
   */
  public static <T> T ofAny(
      List<String> endpoints, Function<String, CompletableFuture<T>> question) {
    List<CompletableFuture<T>> asked = new ArrayList<>();
    for (String endpoint : endpoints) {
      asked.add(question.apply(endpoint));
      if (asked.getLast().handle((_, failure) -> failure == null).join()) {
        return asked.getLast().resultNow();
      }
    }
    throw unchecked(asked.getFirst().exceptionNow());
  }

  private static RuntimeException unchecked(Throwable failure) {
    return failure instanceof RuntimeException plain ? plain : new CompletionException(failure);
  }
}
