package dev.palisade.cli.base;

import dev.palisade.cli.output.Json;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.RefusedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a command of several steps has changed so far. If a later step is refused, the command takes
 * the earlier ones back, or says that it is partly done. Not thread-safe.
 */
public final class Steps {
  /** Takes a step back. */
  public interface Undo {
    void run() throws IOException, InterruptedException;
  }

  private record Step(String change, @Nullable Undo undo) {}

  private final List<Step> taken = new ArrayList<>();

  /**
   * Notes a step that cannot be taken back.
   *
   * @param change what holds now, for the user
   */
  public void took(String change) {
    taken.add(new Step(change, null));
  }

  /** Notes a step that can be taken back. */
  public void took(String change, Undo undo) {
    taken.add(new Step(change, undo));
  }

  /**
   * What the command ends with after the next step has failed: that failure itself only if nothing
   * remains changed.
   *
   * @param advice what to do if the command is partly done
   */
  public RuntimeException failed(RuntimeException failure, String advice) {
    if (failure instanceof RefusedException
        && taken.stream().allMatch(step -> step.undo() != null)) {
      takeBack();
    }
    if (taken.isEmpty()) {
      return failure;
    }
    CommandFailed last = Failures.of(failure);
    return new CommandFailed(
        last.exitCode(),
        "partly done: %s; the next step failed: %s; %s"
            .formatted(
                taken.stream().map(Step::change).collect(Collectors.joining(", ")),
                String.valueOf(last.getMessage()).replaceFirst("^refused: ", ""),
                advice),
        Optional.of(Json.object().put("outcome", "partial")));
  }

  /** The last step first. A step that resists stays noted, with those before it. */
  private void takeBack() {
    while (!taken.isEmpty()) {
      Undo undo = taken.getLast().undo();
      try {
        if (undo != null) {
          undo.run();
        }
      } catch (PalisadeException | IOException stays) {
        return;
      } catch (InterruptedException interrupt) {
        Thread.currentThread().interrupt();
        return;
      }
      taken.removeLast();
    }
  }
}
