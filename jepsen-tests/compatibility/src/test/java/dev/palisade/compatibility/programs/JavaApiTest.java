package dev.palisade.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageOrBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JavaApiTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          class A { public void m() {} } | class A { public int m() { return 0; } } | p.A.m(): METHOD_RETURN_TYPE_CHANGED
          class A { protected void m(int i) {} } | class A { void m(int i) {} } | p.A.m(int): METHOD_REMOVED
          record A(int i) {} | record A(int i, int j) {} | p.A(int): CONSTRUCTOR_REMOVED
          enum A { X, Y } | enum A { X } | p.A.Y: FIELD_REMOVED
          class A { public class B {} } | class A { class B {} } | p.A$B: removed, or no longer public
          class A {} | final class A {} | p.A: CLASS_NOW_NOT_EXTENDABLE
          class A implements Cloneable {} | class A {} | p.A as java.lang.Cloneable: INTERFACE_REMOVED
          class A extends B {} class B { public int i; } | class A extends B {} class B {} | p.A: FIELD_REMOVED_IN_SUPERCLASS
          interface A {} | interface A { void m(); } | p.A.m(): METHOD_ADDED_TO_INTERFACE
          interface A { void m(); } | interface A { void m() throws Exception; } | p.A.m(): METHOD_NOW_THROWS_CHECKED_EXCEPTION
          interface A { List<Long> m(); } | interface A { List<String> m(); } | p.A.m(): METHOD_RETURN_TYPE_GENERICS_CHANGED
          interface A { List<List<Long>> m(); } | interface A { List<List<String>> m(); } | p.A.m: its generic type changed
          interface A extends List<Long> {} | interface A extends List<String> {} | p.A: a generic supertype changed
          interface A { void m(List<Long> l); } | interface A { void m(List<String> l); } | p.A.m(List): METHOD_PARAMETER_GENERICS_CHANGED
          interface A {} | sealed interface A { record B() implements A {} } | p.A: now sealed
          @interface A {} | @interface A { int i(); } | p.A.i(): now required
          @interface A { int i() default 1; } | @interface A { int i(); } | p.A.i(): now required
          """)
  @Tag("long")
  void aBreakIsNamed(String before, String after, String expected) throws IOException {
    assertThat(breaks(api("p", before, 17), api("p", after, 17))).contains("library: " + expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          class A { void m() {} } | class A { public int i; public void n() {} public class B {} }
          class A { public void m() {} } | class A { @Deprecated public void m() {} }
          record A(int i) {} | record A(int i, int j) { public A(int i) { this(i, 0); } }
          enum A { X } | enum A { X, Y }
          interface A {} | interface A { default void m() {} }
          @interface A {} | @interface A { int i() default 1; }
          sealed interface A { record B(int i) implements A {} } | sealed interface A { int i(); record B(int i) implements A {} }
          interface A extends MessageOrBuilder {} | interface A extends MessageOrBuilder { int getI(); }
          """)
  @Tag("long")
  void anAdditionIsNoBreak(String before, String after) throws IOException {
    assertThat(breaks(api("p", before, 17), api("p", after, 17))).isEmpty();
  }

  @Test
  void internalPackagesMayChange() throws IOException {
    String engine = "dev.palisade.client.internal.engine";
    assertThat(breaks(api(engine, "enum A { X }", 17), api(engine, "class A {}", 17))).isEmpty();
  }

  @Test
  void aTypeCountsOnlyIfTheManualShowsIt() throws IOException {
    String types = "class A { public B b() { return null; } public class Inner {} } ";
    JavaApi before = api("dev.palisade.p", types + "class B {}", 17);
    Collection<Signatures> libraries = before.artifacts().values();

    assertThat(ShownTypes.in(libraries, Set.of("A")))
        .containsExactly("dev.palisade.p.A", "dev.palisade.p.A$Inner");
    assertThat(ShownTypes.in(libraries, Set.of("Other"))).isEmpty();
    assertThat(before.breaksIn(api("dev.palisade.p", "class A {}", 17), Set.of(), folder))
        .isEmpty();
  }

  @Test
  void needingANewerJavaIsABreak() throws IOException {
    assertThat(breaks(api("p", "class A {}", 17), api("p", "class A {}", 21)))
        .containsExactly("library: now needs Java 21");
  }

  @Test
  void leavingTheBomIsABreak() throws IOException {
    assertThat(breaks(api("p", "class A {}", 17), new JavaApi(Map.of())))
        .containsExactly("library: no longer in the BOM");
  }

  @Test
  void theRecordDependsOnSignaturesAlone() throws IOException {
    api("p", "class A { public int m() { return 1; } }", 17).write(folder.resolve("one"));
    api("p", "class A { private int i; public int m() { return i; } }", 17)
        .write(folder.resolve("other"));
    assertThat(folder.resolve("one/library.jar.gz"))
        .hasSameBinaryContentAs(folder.resolve("other/library.jar.gz"));
  }

  /** The earlier version goes through its record, as that of a release does. */
  private Set<String> breaks(JavaApi before, JavaApi after) throws IOException {
    before.write(folder.resolve("record"));
    JavaApi recorded = JavaApi.read(folder.resolve("record"));
    return recorded.breaksIn(
        after, ShownTypes.in(recorded.artifacts().values(), Set.of("A")), folder);
  }

  /** Compiles a public type A into an artifact named library. */
  private JavaApi api(String packageName, String type, int java) throws IOException {
    Path classes = Files.createTempDirectory(folder, "classes");
    String source =
        "package %s; import java.util.*; import com.google.protobuf.*; public %s"
            .formatted(packageName, type);
    String file = Files.writeString(classes.resolve("A.java"), source).toString();
    String[] arguments = {
      "-proc:none",
      "-nowarn",
      "-source",
      "17",
      "-target",
      String.valueOf(java),
      "-cp",
      Description.locationOf(MessageOrBuilder.class).toString(),
      "-d",
      classes.toString(),
      file
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    Map<String, byte[]> compiled = new TreeMap<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path each : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        String name = classes.relativize(each).toString().replace(".class", "");
        compiled.put(name, Files.readAllBytes(each));
      }
    }
    return new JavaApi(Map.of("library", Signatures.of(compiled)));
  }
}
