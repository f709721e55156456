package dev.palisade.compatibility.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Records what a release offers to programs; {@code scripts/freeze-release} runs it. */
public final class RecordPrograms {
  private RecordPrograms() {}

  /** Arguments: BUILT_CHECKOUT OUTPUT_FOLDER SCRATCH_FOLDER. The output folder must not exist. */
  public static void main(String[] args) throws IOException, InterruptedException {
    if (args.length != 3) {
      throw new IllegalArgumentException("expected BUILT_CHECKOUT OUTPUT_FOLDER SCRATCH_FOLDER");
    }
    Checkout release = new Checkout(Path.of(args[0]).toAbsolutePath());
    Path into = Files.createDirectory(Path.of(args[1]));
    JavaApi java = JavaApi.of(release);
    java.write(into.resolve("java"));
    ShownTypes.write(
        ShownTypes.in(java.artifacts().values(), ShownTypes.wordsOf(release.root())), into);
    Path scratch = Path.of(args[2]).toAbsolutePath();
    Description.write(release, into, scratch);
    Path objects = into.resolve(ChartFacts.OBJECTS);
    Files.createDirectory(objects.getParent());
    ChartFacts.objects(release, scratch).write(objects);
  }
}
