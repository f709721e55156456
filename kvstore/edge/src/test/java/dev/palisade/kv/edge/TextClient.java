package dev.palisade.kv.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.io.IOException;

/** A client that waits for each answer. Its operations are in protobuf's text format. */
public final class TextClient {
  private final OneNode node;
  private final TestClient client;
  private long lastId;

  public TextClient(OneNode node) {
    this.node = node;
    client = new TestClient(node);
  }

  /** A client that shows the certificate with this name. */
  public TextClient(OneNode node, String name) {
    this.node = node;
    client = new TestClient(node, new Proof.Certificate(name));
  }

  /** The result of an operation, which may be an error. */
  public Result ask(String format, Object... arguments) throws IOException {
    Operation.Builder operation = Operation.newBuilder();
    TextFormat.merge(format.formatted(arguments), operation);
    return ask(operation);
  }

  public Result ask(Operation.Builder operation) throws IOException {
    client.results.clear();
    client.send(operation.setId(++lastId));
    node.settle();
    assertThat(client.answeredIds()).containsExactly(lastId);
    return client.results.getFirst();
  }

  /** The result of an operation that must succeed. */
  public Result run(String format, Object... arguments) throws IOException {
    Result result = ask(format, arguments);
    assertThat(result.hasError()).as("%s", result.getError()).isFalse();
    return result;
  }

  /**
   * Adds a principal with the certificate of its name, and a role of that name with these rules.
   */
  public void addPrincipal(String name, String rules) throws IOException {
    run("change_access {put_role {name: '%s' %s}}", name, rules);
    run("change_access {put_principal {name: '%s' roles: '%s'}}", name, name);
    run(
        "change_access {add_credential {principal: '%s' credential {certificate: '%s'}}}",
        name, name);
  }
}
