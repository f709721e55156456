package dev.palisade.compatibility.stored;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** The folder {@code released/VERSION/stored} of one release. */
record Fixture(Path folder) {
  /** The files that a user of the release keeps. */
  static final String FILES = "files.zip";

  /** The descriptor of the release's {@code kv.proto}. */
  static final String SCHEMA = "kv.descriptor";

  /** The descriptors of etcd's API, each after those that it imports. From 0.2.0 on. */
  static final String ETCD_SCHEMA = "etcd.descriptors";

  /** The {@link Conversation} with a new cluster, in the form of {@link Source#answersFile}. */
  static final String CONVERSATION = "conversation.answers.gz";

  /** The {@link RecordedLog} of that cluster. */
  static final String CONVERSATION_LOG = "conversation.log.gz";

  /** What {@code palisade export} printed for the data folder. From 0.2.0 on. */
  static final String EXPORT = "export.jsonl";

  /** The {@link RecordedLog} of a cluster from its start to its backup. */
  static final String FIRST_LOG = "first-cluster.log.gz";

  /** The same for the cluster that was restored from that backup, and left the data folder. */
  static final String RESTORED_LOG = "restored-cluster.log.gz";

  /** The same for {@link Source#CONVERTED}, from the end of its takeover on. */
  static final String CONVERTED_LOG = "converted.log.gz";

  /** The {@link Internals#founding} of the {@link MemberFolders} that have a node. */
  static final String FOUNDING = "founding.txt";

  /** The script of the {@link GeneratedLog}s. */
  static final String LIMITS = "limits.script";

  static final String LIMITS_RESULTS = "limits.results";

  /** The {@link Internals#kinds} of the release. */
  static final String KINDS = "kinds.txt";

  /** The {@link Internals#localCluster} of the release. */
  static final String LOCAL_CLUSTER = "local-cluster.txt";

  /** The {@link Report}s of the commands that read files. */
  static final String REPORTS = "reports.jsonl.gz";

  /** The fixtures of all releases, the oldest first. */
  static List<Fixture> all() throws IOException {
    try (Stream<Path> releases = Files.list(Path.of("released").toAbsolutePath())) {
      return releases
          .map(release -> new Fixture(release.resolve("stored")))
          .filter(fixture -> Files.isDirectory(fixture.folder))
          .sorted(Comparator.comparing(Fixture::versionNumbers, Arrays::compare))
          .toList();
    }
  }

  /** The fixtures that have this file; the others are older than its subject. */
  static List<Fixture> with(String name) throws IOException {
    return all().stream().filter(fixture -> fixture.has(name)).toList();
  }

  boolean has(String name) {
    return Files.exists(folder.resolve(name));
  }

  /** The release's {@code .proto} files in {@link #SCHEMA} or {@link #ETCD_SCHEMA}. */
  List<FileDescriptor> schema(String name) throws IOException, DescriptorValidationException {
    byte[] bytes = Files.readAllBytes(folder.resolve(name));
    List<FileDescriptorProto> files =
        name.equals(SCHEMA)
            ? List.of(FileDescriptorProto.parseFrom(bytes))
            : FileDescriptorSet.parseFrom(bytes).getFileList();
    List<FileDescriptor> built = new ArrayList<>();
    for (FileDescriptorProto file : files) {
      built.add(FileDescriptor.buildFrom(file, built.toArray(FileDescriptor[]::new)));
    }
    return built;
  }

  private int[] versionNumbers() {
    return Arrays.stream(toString().split("\\D+")).mapToInt(Integer::parseInt).toArray();
  }

  List<String> read(String name) throws IOException {
    try (InputStream file = Files.newInputStream(folder.resolve(name));
        InputStream in = name.endsWith(".gz") ? new GZIPInputStream(file) : file) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  void write(String name, List<String> lines) throws IOException {
    try (OutputStream file = Files.newOutputStream(folder.resolve(name));
        OutputStream out = name.endsWith(".gz") ? new GZIPOutputStream(file) : file) {
      out.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Creates a copy of the user's files in this folder. */
  void unpack(Path target) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(folder.resolve(FILES)))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = target.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          copySparsely(zip, path);
        }
      }
    }
  }

  /** Logs are allocated in advance, so most of their bytes are zeros that need no disk. */
  private static void copySparsely(InputStream in, Path path) throws IOException {
    byte[] zeros = new byte[65_536];
    byte[] block = new byte[zeros.length];
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      long length = 0;
      for (int read; (read = in.readNBytes(block, 0, block.length)) > 0; length += read) {
        if (!Arrays.equals(block, 0, read, zeros, 0, read)) {
          file.seek(length);
          file.write(block, 0, read);
        }
      }
      file.setLength(length);
    }
  }

  /** Freezes the contents of this folder as the user's files. */
  void pack(Path source) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(folder.resolve(FILES)));
        Stream<Path> paths = Files.walk(source)) {
      zip.setLevel(Deflater.BEST_COMPRESSION);
      for (Path path : paths.sorted().toList()) {
        String name = source.relativize(path).toString();
        if (Files.isRegularFile(path)) {
          zip.putNextEntry(new ZipEntry(name));
          Files.copy(path, zip);
        } else if (!name.isEmpty()) {
          zip.putNextEntry(new ZipEntry(name + "/"));
        }
      }
    }
  }

  /** The version of the release. */
  @Override
  public String toString() {
    return String.valueOf(folder.getName(folder.getNameCount() - 2));
  }
}
