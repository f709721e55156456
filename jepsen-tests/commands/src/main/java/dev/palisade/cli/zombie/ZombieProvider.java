package dev.palisade.cli.zombie;

import dev.palisade.cli.base.CommandProvider;
import dev.palisade.cli.base.GlobalOptions;
import java.util.List;

/** Registers {@code palisade demo zombie}. */
public final class ZombieProvider implements CommandProvider {
  @Override
  public List<Object> demos(GlobalOptions options) {
    return List.of(new ZombieCommand(options));
  }
}
