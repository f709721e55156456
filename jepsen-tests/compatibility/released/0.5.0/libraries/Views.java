import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.View;
import dev.palisade.client.ViewSnapshot;
import dev.palisade.compatibility.libraries.Node;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Keeps a live copy of a prefix. */
public class Views {
  public static void aViewHasWhatWasThereAndWhatFollows(Node node) {
    try (PalisadeClient client = node.client()) {
      client.put("viewed/host", "db1");
      try (View view = client.view(KeyRange.prefix("viewed/"))) {
        List<String> deleted = new CopyOnWriteArrayList<>();
        List<Long> revisions = new CopyOnWriteArrayList<>();
        view.addListener(
            (snapshot, changes) -> {
              changes.forEach(
                  change -> {
                    if (change.isDeletion()) {
                      deleted.add(change.key().toString());
                    }
                  });
              revisions.add(snapshot.revision());
            });
        long written = client.txn().thenPut("viewed/port", "5433").commit().revision();

        ViewSnapshot both = view.awaitRevision(written, Node.PATIENCE);
        Node.eventually().until(() -> !revisions.isEmpty());
        client.delete("viewed/host");

        Node.eventually().until(() -> deleted.equals(List.of("viewed/host")));
        assertThat(both.text("viewed/host")).contains("db1");
        assertThat(both.text("viewed/port")).contains("5433");
        assertThat(view.snapshot().asMap()).hasSize(1);
      }
    }
  }
}
