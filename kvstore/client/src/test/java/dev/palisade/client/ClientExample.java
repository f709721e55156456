package dev.palisade.client;

import java.util.concurrent.CompletableFuture;

/** The first example of docs/build/client.md, which shows what stands between the marks. */
final class ClientExample {
  private ClientExample() {}

  static void run(String... endpoints) {
    // begin
    try (PalisadeClient client = PalisadeClient.builder().endpoints(endpoints).build()) {

      // A read sees every write that was acknowledged before it began.
      client.put("config/limit", "100");
      System.out.println(client.get("config/limit").text().orElse("none"));

      // A transaction: compare, then act, at one revision.
      TxnResult raised =
          client
              .txn()
              .ifValueEquals("config/limit", "100")
              .thenPut("config/limit", "200")
              .orElseGet("config/limit")
              .commit();
      System.out.println(raised.succeeded() ? "raised" : "somebody was faster");

      // Without waiting: the client sends concurrent calls together.
      CompletableFuture<PutResult> one = client.putAsync(Bytes.of("a"), Bytes.of("1"));
      CompletableFuture<PutResult> two = client.putAsync(Bytes.of("b"), Bytes.of("2"));
      CompletableFuture.allOf(one, two).join();
    }
    // end
  }
}
