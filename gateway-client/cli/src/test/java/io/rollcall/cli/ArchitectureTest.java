package io.rollcall.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.PrintStream;
import java.io.PrintWriter;

/** Checks that the command line uses the client's API and few of its internals. Only two classes may depend on gRPC directly. */
@AnalyzeClasses(packages = "io.rollcall.cli", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("lint")
class ArchitectureTest {
    @ArchTest
    static final ArchRule cli_dependsOnlyOnTheClientApi = classes()
            .that()
            .haveNameNotMatching(".*\\.(AdsRelay|NetworkThreads)(\\$.*)?")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax..",
                    "io.rollcall.admin",
                    "io.rollcall.client",
                    "io.rollcall.client.internal.enrollment", // for `rollcall enroll`
                    "io.rollcall.client.internal.https", // for the administration API
                    "io.rollcall.client.internal.session", // for a leader report in another process's session
                    "io.rollcall.file",
                    "io.rollcall.issuer", // for the CA of a supervised cluster
                    "org.bouncycastle..",
                    "com.nimbusds.jose..",
                    "io.netty..", // for --http-port
                    "io.rollcall.net",
                    "io.rollcall.pem",
                    "io.rollcall.protocol",
                    "io.rollcall.text",
                    "io.rollcall.tls",
                    "io.rollcall.yaml", // the reader that the gateway also uses
                    "io.rollcall.cli..",
                    "io.rollcall.process",
                    "picocli..",
                    "com.fasterxml.jackson.annotation..",
                    "tools.jackson..",
                    "org.jspecify..");

    @ArchTest
    static final ArchRule packages_haveNoCycles =
            slices().matching("io.rollcall.(**)").should().beFreeOfCycles();

    /** Output and ErrorHandler replace control characters. The other classes print no text from a server. */
    @ArchTest
    static final ArchRule commands_printOnlyThroughOutput = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(Output|ErrorHandler|Main|CompletionCommand|XdsBootstrapCommand)(\\$.*)?")
            .should()
            .accessClassesThat()
            .belongToAnyOf(PrintWriter.class, PrintStream.class);
}
