package dev.palisade.cli.kv;

import java.util.Map;
import picocli.CommandLine;

/** Creates what the parser needs; its reader of tokens gets the environment variables. */
public final class TokenFactory implements CommandLine.IFactory {
  private final Map<String, String> variables;

  public TokenFactory(Map<String, String> variables) {
    this.variables = variables;
  }

  @Override
  public <K> K create(Class<K> type) throws Exception {
    return type == FenceOptions.TokenText.class
        ? type.cast(new FenceOptions.TokenText(variables))
        : CommandLine.defaultFactory().create(type);
  }
}
