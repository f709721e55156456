import dev.palisade.client.PalisadeClient;

public class Greeting {
  public static void main(String[] endpoints) {
    try (PalisadeClient client = PalisadeClient.builder().endpoints(endpoints).build()) {
      client.put("greeting", "hello from Java");
      System.out.println(client.get("greeting").text().orElseThrow());
    }
  }
}
