package io.rollcall.demo;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks that the demo uses only the public APIs of the client and its adapters, as a user's application would. */
@AnalyzeClasses(packages = "io.rollcall.demo", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("lint")
class ArchitectureTest {
    @ArchTest
    static final ArchRule packages_haveNoCycles =
            slices().matching("io.rollcall.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule demo_dependsOnlyOnTheClientApi = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax..",
                    "io.rollcall.client",
                    "io.rollcall.demo..",
                    "io.rollcall.process",
                    "picocli..",
                    "tools.jackson..",
                    "io.rollcall.ratis",
                    "org.apache.ratis..",
                    "org.jgroups..",
                    "org.jspecify..");
}
