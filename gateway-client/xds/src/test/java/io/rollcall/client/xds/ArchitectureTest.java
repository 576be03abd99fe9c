package io.rollcall.client.xds;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * Checks that this jar exposes no API other than the provider that gRPC loads. Applications use the jar only through an
 * xDS bootstrap file.
 */
@AnalyzeClasses(packages = "io.rollcall.client.xds", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("lint")
class ArchitectureTest {
    @ArchTest
    static final ArchRule onlyTheProviderThatGrpcLoads_isPublic = classes()
            .that()
            .doNotHaveSimpleName(GatewayXdsCredentials.class.getSimpleName())
            .and()
            .doNotHaveSimpleName("package-info")
            .should()
            .notBePublic();

    @ArchTest
    static final ArchRule module_dependsOnlyOnGrpcAndTheClient = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "io.grpc..", "io.rollcall.client..", "org.jspecify..");
}
