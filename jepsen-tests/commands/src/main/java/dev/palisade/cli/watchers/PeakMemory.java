package dev.palisade.cli.watchers;

import dev.palisade.cli.nodes.AdminPages;
import dev.palisade.cli.nodes.Scrape;
import java.util.List;
import java.util.Optional;

/** The most memory that any node has reported in its metrics. Not thread-safe. */
final class PeakMemory {
  private static final String HEAP = "area=\"heap\"";

  private final AdminPages pages;
  private final List<String> adminEndpoints;
  private double heapBytes;
  private double heapLimitBytes;
  private double residentBytes;

  /** Of the nodes with these admin ports, each HOST:PORT. */
  PeakMemory(AdminPages pages, List<String> adminEndpoints) {
    this.pages = pages;
    this.adminEndpoints = adminEndpoints;
  }

  /** Reads the metrics of all nodes that answer. */
  void sample() throws InterruptedException {
    for (String endpoint : adminEndpoints) {
      Optional<String> page = pages.read(endpoint, "/metrics");
      if (page.isPresent()) {
        Scrape now = Scrape.of(0, page.get());
        heapBytes = Math.max(heapBytes, now.sum("jvm_memory_used_bytes", HEAP));
        heapLimitBytes = Math.max(heapLimitBytes, now.sum("jvm_memory_max_bytes", HEAP));
        residentBytes = Math.max(residentBytes, now.sum("process_resident_memory_bytes"));
      }
    }
  }

  /** The used heap in MiB, including garbage; 0 if no node answered. */
  long heapMib() {
    return mib(heapBytes);
  }

  /** How many MiB the heap may have. */
  long heapLimitMib() {
    return mib(heapLimitBytes);
  }

  /** The resident memory in MiB; 0 if no node reported it. */
  long residentMib() {
    return mib(residentBytes);
  }

  private static long mib(double bytes) {
    return Math.round(bytes / (1 << 20));
  }
}
