package io.rollcall.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks that the internal packages have no cycles, and that the client depends only on permitted libraries. */
@AnalyzeClasses(packages = "io.rollcall.client", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("lint")
class ArchitectureTest {
    @ArchTest
    static final ArchRule internalPackages_haveNoCycles =
            slices().matching("io.rollcall.client.internal.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule connectionsAndSessions_doNotDependOnTheClientThatCreatesThem = noClasses()
            .that()
            .resideInAPackage("..internal.connection")
            .or()
            .haveNameMatching(".*Session(Loop)?")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(GatewayClient.class);

    @ArchTest
    static final ArchRule client_dependsOnlyOnPermittedLibraries = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax..",
                    "io.grpc..",
                    "io.netty..", // a dependency of grpc-netty
                    "com.google.protobuf..",
                    "com.google.gson..", // a dependency of grpc-core
                    "com.google.rpc..",
                    "com.nimbusds.jose..",
                    "org.pcollections..",
                    "org.slf4j..",
                    "org.jspecify..",
                    "io.rollcall.file..",
                    "io.rollcall.net..",
                    "io.rollcall.pem..",
                    "io.rollcall.process..",
                    "io.rollcall.protocol..",
                    "io.rollcall.text..",
                    "io.rollcall.tls..",
                    "io.rollcall.v1..",
                    "io.rollcall.client..");
}
