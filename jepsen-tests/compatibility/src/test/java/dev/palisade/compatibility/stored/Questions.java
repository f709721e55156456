package dev.palisade.compatibility.stored;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;

/** Asks the release everything about its frozen files, and writes down what it answers. */
final class Questions {
  private static final String ALL_KEYS = "range_end: '\\000'";

  private final OpenedCopy copy;
  private final List<String> lines = new ArrayList<>();

  Questions(OpenedCopy copy, long frozenHlc) {
    this.copy = copy;
    lines.add(Long.toString(frozenHlc));
  }

  /** The content of {@link Source#answersFile}. */
  List<String> lines() {
    return lines;
  }

  /** The keys, fences, locks, leases, quotas and roles. */
  void askPresent() throws Exception {
    for (String list : List.of("list_fences", "list_leases", "list_quotas", "list_access")) {
      ask(list + " {}");
    }
    ask("range { " + ALL_KEYS + " }");
    for (Message fence : Wire.list(look("list_fences {}"), "list_fences.fences")) {
      Object name = Wire.field(fence, "fence");
      ask("list_places { lock: '%s' }".formatted(name));
      ask("observe { lock: '%s' }".formatted(name));
      ask("fence_history { fence: '%s' }".formatted(name));
    }
  }

  /**
   * The keys at each revision and at the end of each token, and watches. It reads at no time: a
   * node whose clock shows an earlier day would refuse that.
   */
  void askPast(List<Long> revisions) throws Exception {
    for (long revision : revisions) {
      ask("range { %s at_revision: %d }".formatted(ALL_KEYS, revision));
    }
    for (Message fence : Wire.list(look("list_fences {}"), "list_fences.fences")) {
      Object name = Wire.field(fence, "fence");
      Message history = look("fence_history { fence: '%s' }".formatted(name));
      for (Message past : Wire.list(history, "fence_history.tokens")) {
        String token = "{ fence: '%s' token: %d }".formatted(name, Wire.number(past, "token"));
        ask("get { key: 'last' as_of_token " + token + " }");
      }
    }
    long last = Wire.number(look("get { key: 'last' }"), "get.kv.mod_revision");
    long compacted = Wire.number(copy.wire().call("Node/Status", ""), "compacted_revision");
    for (long from : List.of(1L, compacted + 1, last)) {
      ask("watch %d %s previous: true from_revision: %d".formatted(last, ALL_KEYS, from));
    }
  }

  /** Who these logins are, and whether they may read within and outside of their role. */
  void askLogins(List<String> logins) throws Exception {
    for (String login : logins) {
      ask(login, "who {}");
      ask(login, "get { key: '1/plain' }");
      ask(login, "get { key: 'last' }");
    }
  }

  /** Returns the answer. */
  String ask(String question) throws Exception {
    return ask(copy.wire().admin(), question);
  }

  String ask(String login, String question) throws Exception {
    String answer = copy.answer(login, question);
    lines.add(login + "\t" + question + "\t" + answer);
    return answer;
  }

  /** The store's revision; the question is not written down. */
  long revision() throws Exception {
    return Wire.number(look("get { key: 'last' }"), "get.revision");
  }

  private Message look(String read) throws Exception {
    return copy.wire().execute(copy.wire().admin(), read);
  }
}
