package dev.palisade.checker.check;

import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Op;
import dev.palisade.checker.history.OpType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Histories of transactions on lists. */
final class ListHistories {
  private final Random random;
  private final List<Map<Object, List<Object>>> states = new ArrayList<>(List.of(Map.of()));
  private long elements;

  private ListHistories(long seed) {
    random = Random.from(new SplittableRandom(seed));
  }

  /** Up to seven transactions of a store that reads old states, and sometimes lies. */
  static History sloppy(long seed) {
    return new ListHistories(seed).sloppy();
  }

  /** Those of a correct store with ten clients, which work on eight lists at a time. */
  static History correct(int transactions) {
    Random random = new Random(transactions);
    Map<Long, List<Long>> lists = new HashMap<>();
    History.Builder history = History.builder();
    Deque<Op> answers = new ArrayDeque<>();
    for (int number = 0; number < transactions; number++) {
      List<List<?>> asked = new ArrayList<>();
      List<List<?>> answered = new ArrayList<>();
      for (int left = 1 + random.nextInt(4); left > 0; left--) {
        long key = number / 25L + random.nextInt(8);
        List<Long> list = lists.computeIfAbsent(key, unseen -> new ArrayList<>());
        boolean reads = random.nextBoolean();
        if (!reads) {
          list.add((long) list.size());
        }
        asked.add(reads ? Arrays.asList("r", key, null) : List.of("append", key, list.getLast()));
        answered.add(reads ? List.of("r", key, List.copyOf(list)) : asked.getLast());
      }
      history.add(Op.of(number % 10, OpType.INVOKE, "txn", asked));
      answers.add(Op.of(number % 10, OpType.OK, "txn", answered));
      if (answers.size() == 10) {
        history.add(answers.removeFirst());
      }
    }
    answers.forEach(history::add);
    return history.build();
  }

  private History sloppy() {
    Map<Double, Op> events = new TreeMap<>();
    int lists = 1 + random.nextInt(5);
    int transactions = 2 + random.nextInt(6);
    for (int process = 0; process < transactions; process++) {
      List<List<?>> steps = steps(lists);
      OpType end = rarely(6) ? (rarely(3) ? OpType.FAIL : OpType.INFO) : OpType.OK;
      if (end == OpType.OK ? !rarely(30) : rarely(2)) {
        states.add(AllCommitOrders.after(steps, states.getLast()));
      }
      double time = rarely(10) ? random.nextInt(transactions) : process;
      events.put(time - random.nextDouble(2), Op.of(process, OpType.INVOKE, "txn", steps));
      events.put(time + random.nextDouble(2), Op.of(process, end, "txn", steps));
    }
    return History.of(List.copyOf(events.values()));
  }

  private List<List<?>> steps(int lists) {
    List<List<?>> steps = new ArrayList<>();
    int snapshot = rarely(3) ? states.size() - 1 : random.nextInt(states.size());
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      long key = random.nextInt(lists);
      snapshot = rarely(10) ? random.nextInt(states.size()) : snapshot;
      List<Object> seen =
          AllCommitOrders.after(steps, states.get(snapshot)).getOrDefault(key, List.of());
      steps.add(
          random.nextBoolean()
              ? List.of("append", key, ++elements)
              : List.of("r", key, rarely(20) ? spoiled(seen) : seen));
    }
    return steps;
  }

  private List<Object> spoiled(List<Object> seen) {
    List<Object> list = new ArrayList<>(seen);
    switch (list.isEmpty() ? 0 : random.nextInt(3)) {
      case 0 -> list.add(random.nextInt(list.size() + 1), 1 + random.nextLong(elements + 3));
      case 1 -> list.remove(random.nextInt(list.size()));
      default -> Collections.shuffle(list, random);
    }
    return list;
  }

  private boolean rarely(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }
}
