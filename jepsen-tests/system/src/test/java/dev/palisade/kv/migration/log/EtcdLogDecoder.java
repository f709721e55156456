package dev.palisade.kv.migration.log;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import dev.palisade.fuzz.Decoder;
import dev.palisade.proto.etcd.log.MemberChange;
import dev.palisade.proto.etcd.takeover.LogEnd;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Reads a log of etcd. An input that begins with an even byte is a file. Any other has parts of a
 * type, a length and data, which get right checksums; type 0 is the content of a .snap file.
 */
public final class EtcdLogDecoder implements Decoder {
  private static final String SNAP = "0000000000000002-0000000000000001.snap";

  private final Path folder;

  public EtcdLogDecoder() {
    try {
      folder = Files.createTempDirectory("palisade-fuzz");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Stream.of("", WalBuilder.FIRST_FILE, SNAP)
        .forEach(name -> folder.resolve(name).toFile().deleteOnExit());
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    Files.deleteIfExists(folder.resolve(SNAP));
    write(WalBuilder.FIRST_FILE, input.length == 0 || input[0] % 2 == 0 ? input : assemble(input));
    EtcdLog log;
    LogEnd end;
    try {
      log = EtcdLog.open(folder, folder);
      end = log.end();
    } catch (IOException refused) {
      return false;
    }
    AtomicLong index = new AtomicLong(log.snapshot().getIndex());
    log.forEachAfter(
        index.get(),
        entry ->
            Decoder.check(entry.getIndex() == index.incrementAndGet(), "entries have no gaps"));
    Decoder.check(index.get() == end.getIndex(), "the entries lead to the reported end");
    return true;
  }

  private byte[] assemble(byte[] input) throws IOException {
    WalBuilder log = new WalBuilder();
    for (ByteBuffer parts = ByteBuffer.wrap(input).position(1); parts.remaining() >= 2; ) {
      int type = parts.get();
      ByteString data = ByteString.copyFrom(parts, Math.min(parts.get() & 0xFF, parts.remaining()));
      if (type == 0) {
        write(SNAP, WalBuilder.snapFile(data));
      } else {
        log.add(type, data);
      }
    }
    return log.cut();
  }

  /** Overwriting would wait for the disk. */
  private Path write(String name, byte[] content) throws IOException {
    Files.deleteIfExists(folder.resolve(name));
    return Files.write(folder.resolve(name), content);
  }

  @Override
  public List<byte[]> examples() throws IOException {
    byte[] file =
        new WalBuilder()
            .entry(1, 2, ByteString.EMPTY)
            .snapshot(1, 2)
            .change(2, MemberChange.Kind.ADD_LEARNER, 2, "{peerURLs:['http://b:1'],isLearner:true}")
            .change(3, MemberChange.Kind.REMOVE, 2, "")
            .entry(3, 3, WalBuilder.v2Put("/0/members/2/attributes", "{name:'b'}"))
            .commit(3)
            .cut();
    ByteString snap =
        copyFromUtf8(
            "{Root:{Children:{0:{Children:{members:{Children:{1:{Children:{raftAttributes:{Value:'{peerURLs:[a]}'}}}}}}}}}}");
    ByteArrayOutputStream parts = new ByteArrayOutputStream();
    parts.write(1);
    WalRecords.Visitor part =
        (_, type, data) -> {
          parts.write(type);
          parts.write(data.size());
          data.writeTo(parts);
        };
    part.visit(0, 0, snap);
    WalRecords.read(List.of(write(WalBuilder.FIRST_FILE, file)), 0, part);
    return List.of(file, parts.toByteArray());
  }
}
