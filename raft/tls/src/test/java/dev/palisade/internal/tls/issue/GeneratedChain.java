package dev.palisade.internal.tls.issue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/** Certificates from a description, whose words {@code certificates.txt} explains. */
public record GeneratedChain(
    PrivateKey key, List<X509Certificate> shown, List<X509Certificate> trusted) {
  /** By kind and place in the chain; making them takes longest. */
  private static final Map<String, KeyPair> KEYS = new ConcurrentHashMap<>();

  private static final Map<String, String> ALGORITHMS =
      Map.of(
          "SHA256withECDSA",
          "1.2.840.10045.4.3.2",
          "SHA512withECDSA",
          "1.2.840.10045.4.3.4",
          "MD5withRSA",
          "1.2.840.113549.1.1.4",
          "SHA1withRSA",
          "1.2.840.113549.1.1.5",
          "SHA256withRSA",
          "1.2.840.113549.1.1.11",
          "RSASSA-PSS",
          "1.2.840.113549.1.1.10",
          "Ed25519",
          "1.3.101.112");
  private static final Map<String, String> USAGES =
      Map.of(
          "server",
          "1.3.6.1.5.5.7.3.1",
          "client",
          "1.3.6.1.5.5.7.3.2",
          "mail",
          "1.3.6.1.5.5.7.3.4",
          "any",
          "2.5.29.37.0");
  private static final List<String> KEY_USAGES =
      List.of("sign", "commit", "encipher", "data", "agree", "certs", "lists");

  /** The names of its CAs begin with the label, so that one file can hold those of many chains. */
  public static GeneratedChain of(String label, String description)
      throws GeneralSecurityException, IOException {
    List<Draft> drafts = new ArrayList<>();
    for (String part : description.split("<", -1)) {
      Map<String, String> words = new HashMap<>();
      for (String word : part.strip().split(" +", -1)) {
        String[] pair = word.split("=", 2);
        words.put(pair[0], pair.length == 1 ? "" : pair[1]);
      }
      drafts.add(new Draft(label, drafts.size(), words));
    }
    List<X509Certificate> shown = new ArrayList<>();
    List<X509Certificate> trusted = new ArrayList<>();
    for (Draft each : drafts) {
      X509Certificate made =
          each.signedBy(drafts.get(each.number("by", Math.min(each.place + 1, drafts.size() - 1))));
      boolean isTrusted = each.has("trusted") || each.place == drafts.size() - 1;
      if (isTrusted) {
        trusted.add(made);
      }
      if (each.place == 0 || each.has("shown") || (!isTrusted && !each.has("missing"))) {
        shown.add(made);
      }
    }
    return new GeneratedChain(drafts.get(0).keys().getPrivate(), shown, trusted);
  }

  private record Draft(String label, int place, Map<String, String> words) {
    boolean has(String word) {
      return words.containsKey(word);
    }

    int number(String word, int otherwise) {
      return Integer.parseInt(words.getOrDefault(word, "" + otherwise));
    }

    Stream<String> list(String word) {
      return Stream.of(words.getOrDefault(word, "").split(",")).filter(each -> !each.isEmpty());
    }

    byte[] subject() {
      String usual = "CN=" + label + "-" + number("name", number("as", place));
      return new X500Principal(words.getOrDefault("subject", usual)).getEncoded();
    }

    KeyPair keys() {
      String kind = words.getOrDefault("key", "EC:256");
      return KEYS.computeIfAbsent(
          kind + "/" + number("as", place), unused -> newKeys(kind.split(":", -1)));
    }

    X509Certificate signedBy(Draft issuer) throws GeneralSecurityException, IOException {
      String name = words.getOrDefault("signature", "SHA256withECDSA");
      Signature signature = Signature.getInstance(name);
      byte[] parameters = name.endsWith("withRSA") ? new byte[] {5, 0} : new byte[0];
      if (name.equals("RSASSA-PSS")) {
        signature.setParameter(
            new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
        parameters = signature.getParameters().getEncoded();
      }
      byte[] algorithm =
          Der.sequence(Der.id(Objects.requireNonNull(ALGORITHMS.get(name))), parameters);
      Instant from =
          Instant.now().plus(Duration.ofDays(has("expired") ? -3 : has("future") ? 1 : -1));
      byte[] signed =
          Der.sequence(
              has("v1") ? new byte[0] : Der.explicit(0, Der.integer(BigInteger.TWO)),
              Der.integer(BigInteger.valueOf(number("serial", place + 1))),
              algorithm,
              issuer.subject(),
              Der.sequence(Der.time(from), Der.time(from.plus(Duration.ofDays(2)))),
              subject(),
              keys().getPublic().getEncoded(),
              has("v1") ? new byte[0] : Der.explicit(3, extensions()));
      signature.initSign((has("forged") ? this : issuer).keys().getPrivate());
      signature.update(signed);
      byte[] whole = Der.sequence(signed, algorithm, Der.bits(0, signature.sign()));
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(whole));
    }

    private byte[] extensions() {
      Map<String, String> all = new HashMap<>(words);
      all.putIfAbsent(place == 0 ? "names" : "ca", "");
      all.values().removeIf("none"::equals);
      return sequence(all.keySet().stream().sorted().map(this::extension));
    }

    private byte[] extension(String word) {
      return switch (word) {
        case "ca" ->
            extension(
                word,
                "2.5.29.19",
                list(word).anyMatch("false"::equals)
                    ? Der.sequence()
                    : sequence(
                        Stream.concat(
                            Stream.of(Der.truth()),
                            list(word).map(BigInteger::new).map(Der::integer))));
        case "usage" ->
            extension(
                word,
                "2.5.29.15",
                Der.bits(
                    0, (byte) list(word).mapToInt(each -> 0x80 >> KEY_USAGES.indexOf(each)).sum()));
        case "for" ->
            extension(
                word,
                "2.5.29.37",
                sequence(list(word).map(each -> Der.id(USAGES.getOrDefault(each, each)))));
        case "names" ->
            extension(
                word,
                "2.5.29.17",
                sequence(
                    Stream.concat(Stream.of("dns:localhost"), list(word))
                        .map(GeneratedChain::name)));
        case "permit", "exclude" ->
            extension(
                word,
                "2.5.29.30",
                Der.sequence(
                    Der.explicit(
                        word.equals("permit") ? 0 : 1,
                        list(word).map(each -> Der.sequence(name(each))).toArray(byte[][]::new))));
        default -> rareExtension(word);
      };
    }

    private byte[] rareExtension(String word) {
      return switch (word) {
        case "policy" ->
            extension(
                word,
                "2.5.29.32",
                sequence(
                    list(word)
                        .map(
                            each ->
                                Der.sequence(
                                    Der.id(each),
                                    Der.sequence(
                                        Der.sequence(
                                            Der.id("1.3.6.1.5.5.7.2.2"), Der.sequence()))))));
        case "needs-policy" ->
            extension(word, "2.5.29.36", Der.sequence(Der.implicit(0, new byte[1])));
        case "lists-at" ->
            extension(
                word,
                "2.5.29.31",
                sequence(
                    list(word)
                        .map(each -> Der.sequence(Der.explicit(0, Der.explicit(0, name(each)))))));
        case "id" -> extension(word, "2.5.29.14", Der.octets(new byte[] {(byte) number(word, 0)}));
        case "issuer-id" ->
            extension(
                word,
                "2.5.29.35",
                Der.sequence(Der.implicit(0, new byte[] {(byte) number(word, 0)})));
        case "netscape-server" ->
            extension(word, "2.16.840.1.113730.1.1", Der.bits(6, (byte) 0x40));
        case "unknown" -> extension(word, "1.2.3.4", Der.truth());
        case ".",
            "as",
            "by",
            "critical",
            "expired",
            "forged",
            "future",
            "key",
            "missing",
            "name",
            "serial",
            "shown",
            "signature",
            "subject",
            "trusted" ->
            new byte[0];
        default -> throw new IllegalArgumentException("unknown word " + word);
      };
    }

    private byte[] extension(String word, String id, byte[] value) {
      return Der.sequence(
          Der.id(id),
          list("critical").anyMatch(word::equals) ? Der.truth() : new byte[0],
          Der.octets(value));
    }
  }

  private static byte[] name(String described) {
    String[] pair = described.split(":", 2);
    byte[] text = pair[1].getBytes(StandardCharsets.US_ASCII);
    return switch (pair[0]) {
      case "mail" -> Der.implicit(1, text);
      case "dns" -> Der.implicit(2, text);
      case "dir" -> Der.explicit(4, new X500Principal(pair[1]).getEncoded());
      case "uri" -> Der.implicit(6, text);
      case "ip" -> Der.implicit(7, HexFormat.of().parseHex(pair[1].replace("/", "")));
      case "oid" -> Der.implicit(8, HexFormat.of().parseHex(pair[1]));
      default -> throw new IllegalArgumentException("unknown name " + described);
    };
  }

  private static byte[] sequence(Stream<byte[]> parts) {
    return Der.sequence(parts.toArray(byte[][]::new));
  }

  private static KeyPair newKeys(String[] kind) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(kind[0]);
      if (kind.length > 1) {
        generator.initialize(Integer.parseInt(kind[1]));
      }
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
