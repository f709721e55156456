package dev.palisade.kv.backup.targets;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Names;
import dev.palisade.kv.backup.file.BackupKey;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import org.jspecify.annotations.Nullable;

/**
 * The archive of one cluster within a target. It gives each object a version and a checksum, and
 * encrypts it if there is a key. docs/internals/formats.md describes the bytes. Thread-safe.
 */
public final class ClusterArchive implements Archive {
  private static final long MAGIC = 0x50414c4953415243L; // "PALISARC"
  private static final int VERSION = 1;
  private static final int CRC_AT = 8;
  private static final int VERSION_AT = 12;
  private static final int CLUSTER_AT = 16;
  private static final int SALT_AT = 24;
  private static final int HEADER_BYTES = 40;
  private static final int TAG_BYTES = 16;
  private static final byte[] NO_SALT = new byte[HEADER_BYTES - SALT_AT];

  /**
   * The JVM uses the processor's instructions for AES only after thousands of calls. With one call
   * for each object, it would encrypt many times slower for hours.
   */
  private static final int SLICE_BYTES = 1 << 10;

  private final SecureRandom random = new SecureRandom();
  private final ArchiveTarget target;
  private final String home;
  private final @Nullable BackupKey key;
  private volatile long clusterId;

  private ClusterArchive(
      ArchiveTarget target, String home, long clusterId, @Nullable BackupKey key) {
    this.target = target;
    this.home = home;
    this.clusterId = clusterId;
    this.key = key;
  }

  /**
   * The archive that a cluster writes. Clusters with the same id still differ in their identity.
   */
  public static ClusterArchive of(
      ArchiveTarget target, long clusterId, long identity, @Nullable BackupKey key) {
    return new ClusterArchive(target, homeOf(clusterId, identity) + "/", clusterId, key);
  }

  /** The name of that archive's folder. */
  public static String homeOf(long clusterId, long identity) {
    return "cluster-" + clusterId + "-" + Long.toHexString(identity);
  }

  /**
   * The only archive in a target, or the target itself if it is one.
   *
   * @throws IOException if there is none, or several
   */
  public static ClusterArchive find(ArchiveTarget target, @Nullable BackupKey key)
      throws IOException {
    List<String> folders = target.folders();
    if (folders.contains("bases")) {
      return new ClusterArchive(target, "", 0, key);
    }
    List<String> homes = homesAmong(folders);
    if (homes.size() != 1) {
      throw new IOException(
          homes.isEmpty()
              ? "there is no archive in this place; name the one of the setting backup-to"
              : "several clusters have an archive here; add one of these to the path: "
                  + String.join(", ", homes));
    }
    return new ClusterArchive(target, homes.getFirst() + "/", 0, key);
  }

  /** The folders of all clusters in a target, in the order in which the clusters began. */
  public static List<String> homesIn(ArchiveTarget target) throws IOException {
    return homesAmong(target.folders()).stream()
        .sorted(
            Comparator.comparing(
                home -> new BigInteger(home.substring(home.lastIndexOf('-') + 1), 16)))
        .toList();
  }

  /** The archive in one of these folders. */
  public static ClusterArchive at(ArchiveTarget target, String home, @Nullable BackupKey key) {
    return new ClusterArchive(target, home + "/", 0, key);
  }

  private static List<String> homesAmong(List<String> folders) {
    return folders.stream().filter(name -> name.matches("cluster-\\d+-[0-9a-f]+")).toList();
  }

  /** The id of its cluster; 0 until an object was read. */
  public long clusterId() {
    return clusterId;
  }

  /** Loads the code that a new leader needs for its first piece. It writes nothing. */
  public void warmUp() {
    try {
      seal("warm-up", new byte[SLICE_BYTES]);
      target.warmUp();
      list(Names.BASES, Names.BASES, 1);
    } catch (IOException e) {
      // Those who need the target report what is wrong with it.
    }
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    target.put(home + name, seal(name, content));
  }

  private byte[] seal(String name, byte[] content) throws IOException {
    byte[] salt = NO_SALT.clone();
    ByteBuffer all =
        ByteBuffer.allocate(HEADER_BYTES + content.length + (key == null ? 0 : TAG_BYTES));
    all.putLong(MAGIC).putInt(0).putInt(VERSION).putLong(clusterId);
    if (key == null) {
      all.put(salt).put(content);
    } else {
      random.nextBytes(salt);
      try {
        encrypt(cipher(Cipher.ENCRYPT_MODE, key, salt, name), content, all.put(salt).array());
      } catch (GeneralSecurityException e) {
        throw new IOException("cannot encrypt " + name, e);
      }
    }
    return all.putInt(CRC_AT, crc(name, all.array())).array();
  }

  private static void encrypt(Cipher cipher, byte[] content, byte[] object)
      throws GeneralSecurityException {
    int end = HEADER_BYTES;
    for (int at = 0; at < content.length; at += SLICE_BYTES) {
      end += cipher.update(content, at, Math.min(SLICE_BYTES, content.length - at), object, end);
    }
    cipher.doFinal(object, end);
  }

  @Override
  public byte[] get(String name) throws IOException {
    byte[] bytes = target.get(home + name);
    ByteBuffer all = ByteBuffer.wrap(bytes);
    if (bytes.length < HEADER_BYTES
        || all.getLong(0) != MAGIC
        || all.getInt(CRC_AT) != crc(name, bytes)) {
      throw new Archive.DamagedException(home + name, "is damaged: its checksum does not match");
    }
    if (all.getInt(VERSION_AT) != VERSION) {
      throw new IOException(
          "%s has format %d, and this program reads %d; use a newer version"
              .formatted(home + name, all.getInt(VERSION_AT), VERSION));
    }
    if (clusterId == 0) {
      clusterId = all.getLong(CLUSTER_AT);
    }
    byte[] salt = Arrays.copyOfRange(bytes, SALT_AT, HEADER_BYTES);
    if (Arrays.equals(salt, NO_SALT) != (key == null)) {
      throw new IOException(
          home
              + name
              + (key == null
                  ? " is encrypted; give the file with its key (--key-file, or backup-key-file for a node)"
                  : " is not encrypted; leave out the key, or use another target"));
    }
    try {
      return key == null
          ? Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length)
          : cipher(Cipher.DECRYPT_MODE, key, salt, name)
              .doFinal(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IOException(home + name + " has another key, or was forged");
    }
  }

  private Cipher cipher(int mode, BackupKey secret, byte[] salt, String name) {
    byte[] place = (clusterId + "/" + name).getBytes(StandardCharsets.UTF_8);
    return BackupKey.cipher(mode, secret.derive(salt), 0, true, place);
  }

  private static int crc(String name, byte[] object) {
    CRC32C crc = new CRC32C();
    crc.update(name.getBytes(StandardCharsets.UTF_8));
    crc.update(object, VERSION_AT, object.length - VERSION_AT);
    return (int) crc.getValue();
  }

  @Override
  public List<Archive.Item> list(String folder, String after, int most) throws IOException {
    int envelope = HEADER_BYTES + (key == null ? 0 : TAG_BYTES);
    return target.list(home + folder, home + after, most).stream()
        .map(
            item -> new Archive.Item(item.name().substring(home.length()), item.bytes() - envelope))
        .toList();
  }

  @Override
  public void delete(String name) throws IOException {
    target.delete(home + name);
  }

  @Override
  public void close() {
    target.close();
  }
}
