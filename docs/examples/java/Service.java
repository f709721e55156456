import dev.palisade.client.PalisadeClient;
import dev.palisade.recipes.config.*;

public class Service {
  public static void main(String[] args) throws Exception {
    try (PalisadeClient client = PalisadeClient.builder().endpoints(args[0]).build()) {
      Config<Integer> numbers = Config.of(client, Integer::valueOf, String::valueOf);
      try (LiveValue<Integer> limit = numbers.live("config/limit", 100);
          Registration up = Registration.register(client, "services/" + args[1], "10.0.0.7:80")) {
        System.out.println("starts with the limit " + limit.get());
        limit.onChange(now -> System.out.println("the limit is " + now));
        System.in.read(); // It serves until you press Enter.
      }
    }
  }
}
