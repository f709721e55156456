package dev.palisade.cli;

import dev.palisade.cli.base.GlobalOptions;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints a script that completes commands and options. */
@Command(
    name = "completion",
    description = {
      "Print a completion script for a shell.",
      "",
      "  bash: source <(palisade completion bash)",
      "  zsh:  source <(palisade completion zsh)"
    })
final class CompletionCommand implements Runnable {
  private enum Shell {
    bash,
    zsh
  }

  private final GlobalOptions options;

  @Parameters(paramLabel = "SHELL", description = "One of: ${COMPLETION-CANDIDATES}.")
  private Shell shell = Shell.bash;

  CompletionCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    if (shell == Shell.zsh) {
      // The script is written for bash; zsh understands it once its own completion is loaded.
      options.environment().out().println("autoload -U +X compinit && compinit");
    }
    options.environment().out().print(AutoComplete.bash("palisade", Palisade.commandLine(options)));
    options.environment().out().flush();
  }
}
