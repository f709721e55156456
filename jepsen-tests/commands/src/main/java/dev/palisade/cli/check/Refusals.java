package dev.palisade.cli.check;

import dev.palisade.checker.check.Checks;
import dev.palisade.checker.check.ListAppend;
import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.model.Models;
import dev.palisade.checker.model.Models.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParseResult;

/** Refuses options that would be ignored. */
record Refusals(ParseResult given, ModelOptions choice, @Nullable String check) {
  private static final List<String> OF_CLUSTERS =
      List.of("--endpoints", "--dir", "--tls", "--tls-ca", "--tls-cert", "--tls-key", "--login");
  private static final List<String> OF_LINEARIZABILITY =
      List.of("--algorithm", "--memory", "--timeout");
  private static final List<String> OF_CHECKS = List.of("--per-key", "--total");

  /**
   * Checks all options for files of this format.
   *
   * @throws IllegalArgumentException naming the first that would be ignored, and why
   */
  void refuseIgnored(HistoryFormat format) {
    refuse(OF_CLUSTERS, "check reads files, not a cluster");
    if (format == HistoryFormat.KV) {
      refuse(List.of("--keyed"), "in the format kv each event has a separate key");
    }
    if (check == null) {
      refuse(OF_CHECKS, "it needs --check");
      ofModel(choice.modelName(format));
    } else {
      ofCheck(check);
    }
  }

  private void ofCheck(String name) {
    if (!Checks.names().contains(name)) {
      throw new IllegalArgumentException(
          "unknown check '" + name + "'; expected one of " + String.join(", ", Checks.names()));
    }
    refuse(OF_LINEARIZABILITY, "it is for linearizability, not for --check " + name);
    if (ListAppend.named(name).isPresent()) {
      refuse(List.of("--per-key", "--keyed"), "each step of a transaction names its own key");
    } else {
      refuse(
          List.of("--report"), "it is for linearizability and isolation, not for --check " + name);
    }
    if (!Checks.takesTotal(name)) {
      refuse(List.of("--total"), "the check '" + name + "' has no total");
    }
    if (name.equals(Checks.SEQUENTIAL_CONSISTENCY)) {
      refuse(
          List.of("--per-key"),
          "each key alone can be sequentially consistent although the whole history is not");
      ofModel(choice.modelNameOr("register"));
      return;
    }
    refuse(List.of("--model"), "the check '" + name + "' has no model");
    for (Parameter each : Parameter.values()) {
      if (each != Parameter.NIL_READ || !Checks.takesNilRead(name)) {
        refuse(List.of(each.option()), "the check '" + name + "' has no model");
      }
    }
  }

  private void ofModel(String name) {
    Set<Parameter> known = Models.parametersOf(name);
    String takes =
        known.isEmpty()
            ? "none"
            : Arrays.stream(Parameter.values())
                .filter(known::contains)
                .map(Parameter::option)
                .collect(Collectors.joining(", "));
    for (Parameter each : Parameter.values()) {
      if (!known.contains(each)) {
        refuse(
            List.of(each.option()), "the model '" + name + "' does not use it; it uses " + takes);
      }
    }
  }

  private void refuse(List<String> options, String why) {
    for (String option : options) {
      if (given.hasMatchedOption(option)) {
        throw new IllegalArgumentException(option + " would be ignored: " + why + "; leave it out");
      }
    }
  }
}
