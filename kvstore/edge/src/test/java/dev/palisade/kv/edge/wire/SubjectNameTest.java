package dev.palisade.kv.edge.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class SubjectNameTest {
  /** As the JDK writes the subject of a certificate. */
  private static final SubjectName SHOWN =
      SubjectName.of("1.2.840.113549.1.9.1=#1603614062,CN=app,O=M\u00fcller\\, Inc.,C=DE");

  @Test
  void theSpellingsOfOpensslAndKeytoolAreOneName() {
    for (String text :
        List.of(
            "emailAddress=a@b,CN=app,O=M\\C3\\BCller\\, Inc.,C=DE",
            "subject=C = DE, O = \"M\\C3\\BCller, Inc.\", CN = app, emailAddress = a@b",
            "C=DE, O=M\u00fcller\\, Inc., CN=app, emailAddress=a@b",
            "EMAILADDRESS=a@b, cn=APP, O=\"M\u00fcller,  Inc.\", C=DE",
            "/C=DE/O=M\\xC3\\xBCller, Inc./CN=app/emailAddress=a@b")) {
      assertThat(SubjectName.readingsOf(text)).as(text).contains(SHOWN);
    }
  }

  @Test
  void otherNamesStayApart() {
    SubjectName name = SubjectName.of("CN=app,O=Example");
    for (String text :
        List.of(
            "CN=app",
            "O=Example,CN=app",
            "CN=app\\,O=Example",
            "CN=app+O=Example",
            "/CN=app/O=Example",
            "CN=app,OU=Example")) {
      assertThat(SubjectName.readingsOf(text)).as(text).doesNotContain(name);
    }
  }

  @Test
  void aTextThatIsNoSubjectIsRefused() {
    assertThatThrownBy(() -> SubjectName.readingsOf("name=app"))
        .hasMessageContaining("invalid subject 'name=app'");
  }
}
