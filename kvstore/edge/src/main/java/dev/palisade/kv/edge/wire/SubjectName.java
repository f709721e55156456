package dev.palisade.kv.edge.wire;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/**
 * The subject of a certificate as a name: without regard to case, spaces, quotes, and the spelling
 * of its attributes.
 *
 * @param parts in the order of RFC 2253, which is the reverse of that in the certificate
 */
public record SubjectName(List<String> parts) {
  private static final Pattern PART = Pattern.compile("(?:\\\\.|[^,\\\\])++", Pattern.DOTALL);
  private static final Pattern ATTRIBUTE = Pattern.compile("(?:\\\\.|[^+\\\\])++", Pattern.DOTALL);
  private static final Pattern LABEL =
      Pattern.compile("^subject\\s*[=:]\\s*", Pattern.CASE_INSENSITIVE);

  /** Attributes that the JDK would not read, or would write as a number with an encoded value. */
  private static final SortedMap<String, String> IDS = new TreeMap<>();

  private static final SortedMap<String, String> KEYWORDS = new TreeMap<>();

  static {
    IDS.put("EMAILADDRESS", "1.2.840.113549.1.9.1");
    IDS.put("SN", "2.5.4.4");
    IDS.put("SERIALNUMBER", "2.5.4.5");
    IDS.put("TITLE", "2.5.4.12");
    IDS.put("DESCRIPTION", "2.5.4.13");
    IDS.put("BUSINESSCATEGORY", "2.5.4.15");
    IDS.put("POSTALCODE", "2.5.4.17");
    IDS.put("GN", "2.5.4.42");
    IDS.put("INITIALS", "2.5.4.43");
    IDS.put("DNQUALIFIER", "2.5.4.46");
    IDS.put("PSEUDONYM", "2.5.4.65");
    IDS.put("ORGANIZATIONIDENTIFIER", "2.5.4.97");
    for (String keyword : IDS.sequencedKeySet()) {
      KEYWORDS.put(IDS.get(keyword), keyword);
    }
  }

  /** Whether this name of a credential is a subject, and not that of a client or a node. */
  public static boolean isSubject(String name) {
    return name.contains("=");
  }

  /**
   * The name that a text in the order of RFC 2253 stands for.
   *
   * @throws IllegalArgumentException if it is not a subject
   */
  public static SubjectName of(String text) {
    String uniform = new X500Principal(text, IDS).getName(X500Principal.RFC2253, KEYWORDS);
    String folded =
        Normalizer.normalize(uniform, Normalizer.Form.NFC)
            .toLowerCase(Locale.ROOT)
            .replaceAll(" +", " ");
    List<String> parts = new ArrayList<>();
    for (String part : matches(PART, folded)) {
      parts.add(String.join("+", matches(ATTRIBUTE, part).stream().sorted().toList()));
    }
    return new SubjectName(List.copyOf(parts));
  }

  /**
   * The names that a person's text may stand for. openssl prints the parts in the order of the
   * certificate, and keytool in the reverse one; with {@code ", "} between them, both look alike.
   *
   * @throws IllegalArgumentException if it is not a subject
   */
  public static List<SubjectName> readingsOf(String given) {
    String text = LABEL.matcher(given.strip()).replaceFirst("");
    try {
      if (text.startsWith("/")) {
        return List.of(of(withCommas(text)).reversed());
      }
      SubjectName name = of(text);
      String separators = text.replaceAll("\\\\.|\"[^\"]*\"", "");
      return separators.contains(", ") ? List.of(name, name.reversed()) : List.of(name);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid subject '%s'; give it as 'openssl x509 -noout -subject -nameopt RFC2253' prints it"
              .formatted(given),
          e);
    }
  }

  /** From the form {@code /C=DE/CN=app}. */
  private static String withCommas(String slashed) {
    return slashed
        .substring(1)
        .replaceAll("[,;\"<>]", "\\\\$0")
        .replaceAll("(?<!\\\\)/(?=[\\w.]+=)", ",")
        .replace("\\/", "/")
        .replace("\\x", "\\");
  }

  private SubjectName reversed() {
    return new SubjectName(List.copyOf(parts.reversed()));
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group).toList();
  }
}
