package io.rollcall.https;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks the dependencies between the packages of the HTTPS server. */
@AnalyzeClasses(packages = "io.rollcall.https", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /** The console also uses the limits for resources other than requests, such as password hashing. */
    @ArchTest
    static final ArchRule limits_doNotDependOnTheServer = noClasses()
            .that()
            .resideInAPackage("..limits..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.rollcall.https", "org.eclipse.jetty..");
}
