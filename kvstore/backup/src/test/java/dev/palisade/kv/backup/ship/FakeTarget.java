package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Objects in memory, which a test may damage. */
final class FakeTarget implements Archive {
  final TreeMap<String, byte[]> objects = new TreeMap<>();
  final Set<String> flipped = new TreeSet<>();
  final List<String> requests = new ArrayList<>();
  long quotaBytes = Long.MAX_VALUE;
  boolean isAway;
  boolean refusesDeletes;
  Runnable beforeNextPut = () -> {};

  List<String> names(String folder) {
    return List.copyOf(objects.subMap(folder, folder + "~").keySet());
  }

  long bytes() {
    return objects.values().stream().mapToLong(content -> content.length).sum();
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    request("put " + name);
    Runnable once = beforeNextPut;
    beforeNextPut = () -> {};
    once.run();
    if (quotaBytes < Long.MAX_VALUE && bytes() + content.length > quotaBytes) {
      throw new Archive.FullException("quota");
    }
    objects.put(name, content);
    flipped.remove(name);
  }

  @Override
  public byte[] get(String name) throws IOException {
    request("get " + name);
    if (!objects.containsKey(name) || flipped.contains(name)) {
      throw new Archive.DamagedException(name, "is missing or damaged");
    }
    return objects.get(name);
  }

  @Override
  public List<Archive.Item> list(String folder, String after, int most) throws IOException {
    request("list " + folder);
    return objects.subMap(after, false, folder + "~", false).entrySet().stream()
        .limit(most)
        .map(each -> new Archive.Item(each.getKey(), each.getValue().length))
        .toList();
  }

  @Override
  public void delete(String name) throws IOException {
    request("delete " + name);
    if (refusesDeletes) {
      throw new IOException("access denied");
    }
    objects.remove(name);
  }

  private void request(String what) throws IOException {
    if (isAway) {
      throw new IOException("away");
    }
    requests.add(what);
  }
}
