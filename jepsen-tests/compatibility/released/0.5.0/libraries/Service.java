import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.palisade.client.FenceToken;
import dev.palisade.compatibility.libraries.Node;
import dev.palisade.guards.requests.FencedHttp;
import dev.palisade.guards.requests.TokenHeader;
import dev.palisade.guards.requests.TokenMarks;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;

/** Guards a service of its own. */
public class Service {
  public static void aStaleCallerIsRefusedAlsoAfterARestart(Node node) throws Exception {
    assertThat(startAndCall(node, 9)).isEqualTo(204);
    assertThat(startAndCall(node, 5)).isEqualTo(412);
    assertThat(node.folder().resolve("report")).hasContent("9");
  }

  private static int startAndCall(Node node, long token) throws Exception {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    try (TokenMarks marks = new TokenMarks(node.folder().resolve("marks"))) {
      FencedHttp fenced = new FencedHttp("report", marks);
      Path report = node.folder().resolve("report");
      server.createContext(
          "/", call -> fenced.write(call, () -> Files.writeString(report, Long.toString(token))));
      server.start();
      HttpRequest call =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
              .header(TokenHeader.NAME, TokenHeader.encode(new FenceToken("report", token)))
              .build();
      return HttpClient.newHttpClient()
          .send(call, HttpResponse.BodyHandlers.discarding())
          .statusCode();
    } finally {
      server.stop(0);
    }
  }
}
