package io.rollcall.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks that the command line uses only the client's public API. Only the xDS relay may depend on gRPC directly. */
@AnalyzeClasses(packages = "io.rollcall.cli", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchRule cli_dependsOnlyOnTheClientApi = classes()
            .that()
            .doNotBelongToAnyOf(AdsRelay.class)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax..",
                    "io.rollcall.client",
                    "io.rollcall.net",
                    "io.rollcall.cli",
                    "picocli..",
                    "com.fasterxml.jackson..",
                    "org.jspecify..");
}
