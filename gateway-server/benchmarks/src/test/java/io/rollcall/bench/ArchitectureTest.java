package io.rollcall.bench;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks that the benchmarks measure servers from the outside, as separate processes, the way users run them. */
@AnalyzeClasses(packages = "io.rollcall.bench", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("lint")
class ArchitectureTest {
    @ArchTest
    static final ArchRule onlyPrefilledStoreUsesRegistryInternals = noClasses()
            .that()
            .doNotHaveSimpleName(PrefilledStore.class.getSimpleName())
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.rollcall.server.registry..");
}
