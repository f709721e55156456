package dev.palisade.system.repository;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Refusals are in the replicated state, and the nodes of a cluster may have different locales. */
@AnalyzeClasses(
    packages = {"dev.palisade.kv.state", "dev.palisade.kv.access"},
    importOptions = ImportOption.DoNotIncludeTests.class)
class StateTextsTest {
  @ArchTest
  static final ArchRule textsOfTheStateNameTheirLocale =
      noClasses()
          .should()
          .callMethod(String.class, "formatted", Object[].class)
          .orShould()
          .callMethod(String.class, "format", String.class, Object[].class);
}
