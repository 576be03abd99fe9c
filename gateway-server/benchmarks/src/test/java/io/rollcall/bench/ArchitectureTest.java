package io.rollcall.bench;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Servers are measured from outside, in processes of their own, as their users meet them. */
@AnalyzeClasses(packages = "io.rollcall.bench", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchRule onlyAStoreIsFilledFromInside = noClasses()
            .that()
            .doNotHaveSimpleName(FilledStore.class.getSimpleName())
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.rollcall.server.registry..");
}
