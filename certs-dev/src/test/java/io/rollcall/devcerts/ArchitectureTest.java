package io.rollcall.devcerts;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * Verifies that dev-certs shares only the issuer module and general helpers with the gateway. The code that issues credentials must stay
 * independent of the code that validates them.
 */
@AnalyzeClasses(packages = "io.rollcall.devcerts", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("lint")
class ArchitectureTest {
    @ArchTest
    static final ArchRule packages_haveNoCycles =
            slices().matching("io.rollcall.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule devCerts_dependsOnNeitherServerNorClient = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax..",
                    "org.bouncycastle..",
                    "com.nimbusds..",
                    "picocli..",
                    "org.jspecify..",
                    "io.rollcall.file..",
                    "io.rollcall.net..",
                    "io.rollcall.issuer..",
                    "io.rollcall.devcerts..");
}
