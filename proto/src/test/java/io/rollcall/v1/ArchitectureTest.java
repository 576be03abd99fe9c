package io.rollcall.v1;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks that the protocol module depends only on protobuf, gRPC and a few of Rollcall's helpers. */
@AnalyzeClasses(
        packages = {"io.rollcall.v1", "io.rollcall.protocol"},
        importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("lint")
class ArchitectureTest {
    @ArchTest
    static final ArchRule packages_haveNoCycles =
            slices().matching("io.rollcall.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule generatedCode_dependsOnlyOnProtobufAndGrpc = classes()
            .that()
            .resideInAPackage("io.rollcall.v1..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "javax..", "com.google..", "io.grpc..", "io.rollcall.v1..");

    /** The shaded client relocates the generated classes but not the formats, which therefore must not use them. */
    @ArchTest
    static final ArchRule formats_dependOnlyOnTheJdkAndHelpers = classes()
            .that()
            .resideInAPackage("io.rollcall.protocol")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..", "org.jspecify..", "io.rollcall.net", "io.rollcall.protocol", "io.rollcall.text");
}
