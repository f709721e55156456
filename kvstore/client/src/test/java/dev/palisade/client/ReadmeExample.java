package dev.palisade.client;

/** The example of the README, which shows what stands between the marks. */
final class ReadmeExample {
  private ReadmeExample() {}

  static void run(String... endpoints) {
    // begin
    try (PalisadeClient client = PalisadeClient.builder().endpoints(endpoints).build()) {
      FenceToken first = client.fences().grant("report", "worker-1");
      client.put("report/today", "on time", WriteOptions.fencedBy(first));

      client.fences().grant("report", "worker-2"); // Another worker takes over.
      try {
        client.put("report/today", "late", WriteOptions.fencedBy(first));
      } catch (FencedException late) {
        System.out.println("fenced: held by " + late.holder() + ", token " + late.currentToken());
      }
    }
    // end
  }
}
