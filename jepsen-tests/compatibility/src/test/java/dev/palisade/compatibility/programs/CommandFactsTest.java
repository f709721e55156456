package dev.palisade.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

class CommandFactsTest {
  @Test
  void aRemovedOrRenamedCommandIsABreak() {
    assertThat(breaks(command("put"), command("set"))).containsExactly("lost: tool put");
  }

  @Test
  void eachNameOfAFlagMustStay() {
    assertThat(breaks(put(flag("-l", "--lease").build()), put(flag("--lease").build())))
        .containsExactly("lost: tool put -l: takes 1");
  }

  @Test
  void anotherArityIsABreak() {
    assertThat(breaks(put(flag("--lease").build()), put(flag("--lease").arity("2").build())))
        .containsExactly("lost: tool put --lease: takes 1");
  }

  @Test
  void aLostChoiceIsABreak() {
    ArgSpec before = flag("-o").completionCandidates(List.of("json", "table")).build();
    ArgSpec after = flag("-o").completionCandidates(List.of("table", "yaml")).build();
    assertThat(breaks(put(before), put(after))).containsExactly("lost: tool put -o: accepts json");
  }

  @Test
  void aRemovedParameterIsABreak() {
    assertThat(breaks(put(parameter("1")), put()))
        .containsExactly("lost: tool put <parameter 1>: takes up to 1");
  }

  @Test
  void aNewRequirementIsABreak() {
    assertThat(breaks(put(), put(flag("--lease").required(true).build())))
        .containsExactly("new: tool put: requires --lease");
    assertThat(breaks(put(parameter("0..1")), put(parameter("1"))))
        .containsExactly("new: tool put: requires 1 of <parameter 1>");
    ArgGroupSpec choice =
        ArgGroupSpec.builder()
            .multiplicity("1")
            .addArg(flag("-a").build())
            .addArg(flag("-b").build())
            .build();
    assertThat(breaks(put(), put().addArgGroup(choice)))
        .containsExactly("new: tool put: requires one of several arguments");
  }

  @Test
  void additionsAndDroppedRequirementsAreNoBreaks() {
    assertThat(breaks(put(parameter("1")), put(parameter("0..1"), flag("--new").build())))
        .isEmpty();
    CommandSpec added = command("new", flag("--needed").required(true).build());
    assertThat(breaks(put(), put().addSubcommand("new", added))).isEmpty();
  }

  private static OptionSpec.Builder flag(String... names) {
    return OptionSpec.builder(names).type(String.class);
  }

  private static ArgSpec parameter(String arity) {
    return PositionalParamSpec.builder()
        .index("0")
        .arity(arity)
        .required(arity.equals("1"))
        .build();
  }

  private static CommandSpec put(ArgSpec... arguments) {
    return command("put", arguments);
  }

  private static CommandSpec command(String name, ArgSpec... arguments) {
    CommandSpec command = CommandSpec.create().name(name);
    List.of(arguments).forEach(command::add);
    return command;
  }

  private static Set<String> breaks(CommandSpec before, CommandSpec after) {
    return facts(before).breaksIn(facts(after));
  }

  private static Facts facts(CommandSpec command) {
    CommandSpec tool = CommandSpec.create().name("tool").addSubcommand(command.name(), command);
    return CommandFacts.of(new CommandLine(tool));
  }
}
