import dev.palisade.client.PalisadeClient;
import dev.palisade.recipes.jobs.*;

public class ReportJob {
  public static void main(String[] args) throws Exception {
    JobOptions options = JobOptions.cron("*/5 * * * * *").worker(args[1]);
    try (PalisadeClient client = PalisadeClient.builder().endpoints(args[0]).build();
        ScheduledJob job = Jobs.schedule(client, "report", options, ReportJob::write)) {
      System.in.read(); // It works until you press Enter.
    }
  }

  static void write(JobRun run) {
    System.out.println("the report of " + run.due());
    run.put("reports/latest", "as of " + run.due());
  }
}
