package io.rollcall.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.Architectures;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.NamespaceRegistry;
import java.io.PrintStream;
import java.time.Instant;
import java.util.Set;
import java.util.function.Predicate;

/** Enforces the allowed dependencies between the server's packages. */
@AnalyzeClasses(packages = "io.rollcall.server", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /** Classes that read method options from the protobuf descriptors but never handle messages. */
    private static final Set<String> DESCRIPTOR_READERS = Set.of("MethodPermissions", "MethodTraffic", "Access");

    @ArchTest
    static final ArchRule features_haveNoCycles =
            slices().matching("io.rollcall.server.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule features_dependOnlyOnLowerLayers = Architectures.layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("namespace")
            .definedBy("io.rollcall.server.namespace..")
            .layer("config")
            .definedBy("io.rollcall.server.config..")
            .layer("error")
            .definedBy("io.rollcall.server.error..")
            .layer("alarm")
            .definedBy("io.rollcall.server.alarm..")
            .layer("quota")
            .definedBy("io.rollcall.server.quota..")
            .layer("identity")
            .definedBy("io.rollcall.server.identity..")
            .layer("access")
            .definedBy("io.rollcall.server.access..")
            .layer("admission")
            .definedBy("io.rollcall.server.admission..")
            .layer("leader")
            .definedBy("io.rollcall.server.leader..")
            .layer("registry")
            .definedBy("io.rollcall.server.registry..")
            .layer("liveness")
            .definedBy("io.rollcall.server.liveness..")
            .layer("watch")
            .definedBy("io.rollcall.server.watch..")
            .layer("xds")
            .definedBy("io.rollcall.server.xds..")
            .layer("store")
            .definedBy("io.rollcall.server.store..")
            .layer("audit")
            .definedBy("io.rollcall.server.audit..")
            .layer("transport")
            .definedBy("io.rollcall.server.transport..")
            .layer("reload")
            .definedBy("io.rollcall.server.reload..")
            .layer("health")
            .definedBy("io.rollcall.server.health..")
            .layer("console")
            .definedBy("io.rollcall.server.console..")
            .layer("httpsd")
            .definedBy("io.rollcall.server.httpsd..")
            .layer("watchdog")
            .definedBy("io.rollcall.server.watchdog..")
            .layer("cluster")
            .definedBy("io.rollcall.server.cluster..")
            .layer("main")
            .definedBy("io.rollcall.server")
            .whereLayer("watchdog")
            .mayNotAccessAnyLayer()
            .whereLayer("main")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("console")
            .mayOnlyBeAccessedByLayers("main")
            .whereLayer("httpsd")
            .mayOnlyBeAccessedByLayers("main")
            .whereLayer("cluster")
            .mayOnlyBeAccessedByLayers("main")
            .whereLayer("reload")
            .mayOnlyBeAccessedByLayers("main", "audit", "identity", "transport")
            .whereLayer("health")
            .mayOnlyBeAccessedByLayers("main")
            .whereLayer("transport")
            .mayOnlyBeAccessedByLayers("main", "health", "store")
            .whereLayer("audit")
            .mayOnlyBeAccessedByLayers("main", "health", "console")
            .whereLayer("store")
            .mayOnlyBeAccessedByLayers("main")
            .whereLayer("watch")
            .mayOnlyBeAccessedByLayers("main", "xds")
            .whereLayer("xds")
            .mayOnlyBeAccessedByLayers("main", "health", "console", "audit")
            .whereLayer("liveness")
            .mayOnlyBeAccessedByLayers("main", "health", "console", "cluster")
            .whereLayer("registry")
            .mayOnlyBeAccessedByLayers(
                    "main", "health", "console", "httpsd", "liveness", "watch", "store", "audit", "cluster")
            .whereLayer("leader")
            .mayOnlyBeAccessedByLayers("registry", "watch", "store", "health", "console", "audit")
            .whereLayer("admission")
            .mayOnlyBeAccessedByLayers("main", "registry", "console", "httpsd")
            .whereLayer("access")
            .mayOnlyBeAccessedByLayers("main", "transport", "httpsd")
            .whereLayer("alarm")
            .mayOnlyBeAccessedByLayers(
                    "main", "identity", "registry", "reload", "audit", "health", "console", "liveness", "transport")
            .whereLayer("quota")
            .mayOnlyBeAccessedByLayers("main", "identity", "admission", "registry", "console")
            .whereLayer("identity")
            .mayOnlyBeAccessedByLayers(
                    "main",
                    "access",
                    "admission",
                    "transport",
                    "registry",
                    "liveness",
                    "watch",
                    "xds",
                    "health",
                    "audit",
                    "console",
                    "httpsd",
                    "cluster");

    @ArchTest
    static final ArchRule onlyIdentity_usesTheJwtLibrary = noClasses()
            .that()
            .resideOutsideOfPackage("..identity..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.nimbusds..");

    @ArchTest
    static final ArchRule onlyIdentityAndTransport_useTls = noClasses()
            .that()
            .resideOutsideOfPackages("..identity..", "..transport..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("javax.net.ssl..", "java.security.cert..", "io.netty.handler.ssl..");

    /** Authentication must not depend on gRPC, so that other APIs can use the same authentication code. */
    @ArchTest
    static final ArchRule identity_doesNotDependOnGrpc = noClasses()
            .that()
            .resideInAPackage("io.rollcall.server.identity")
            .should()
            .transitivelyDependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "io.rollcall.v1..", "com.google.protobuf..", "com.google.rpc..");

    @ArchTest
    static final ArchRule noClass_dependsOnTheWebServer = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.javalin..", "org.eclipse.jetty..", "gg.jte..");

    @ArchTest
    static final ArchRule onlyApiClasses_useProtobufMessages = noClasses()
            .that(are("not a service, an interceptor or a message mapper", ArchitectureTest::isNotApiClass))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.rollcall.v1..");

    /**
     * Registry commands must not depend on gRPC. This lets any API submit a command, and makes retrying a command safe.
     */
    @ArchTest
    static final ArchRule registry_doesNotDependOnGrpc = noClasses()
            .that()
            .resideInAPackage("io.rollcall.server.registry")
            .should()
            .transitivelyDependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "io.rollcall.v1..", "com.google.protobuf..", "com.google.rpc..");

    /**
     * Services must submit each registry command with the caller's identity. Without that identity, the audit log would
     * attribute the request to the gateway itself.
     */
    @ArchTest
    static final ArchRule services_submitCommandsWithTheCallerIdentity = noClasses()
            .that()
            .haveSimpleNameEndingWith("Service")
            .should()
            .callMethod(NamespaceRegistry.class, "submit", Command.class)
            .orShould()
            .accessField(CallIdentity.class, "GATEWAY");

    /**
     * Forbids {@code PrintStream.printf} and {@code PrintStream.format} without a locale, because they format digits in
     * the default locale. Error Prone's DefaultLocale check misses these two methods.
     */
    @ArchTest
    static final ArchRule noClass_printsInTheDefaultLocale = noClasses()
            .should()
            .callMethod(PrintStream.class, "printf", String.class, Object[].class)
            .orShould()
            .callMethod(PrintStream.class, "format", String.class, Object[].class);

    @ArchTest
    static final ArchRule registryAndLeader_haveNoClock = noClasses()
            .that()
            .resideInAnyPackage("..registry..", "..leader..")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now");

    private static boolean isNotApiClass(JavaClass type) {
        String name = type.getSimpleName();
        JavaClass outer = type.getEnclosingClass().orElse(type);
        return !(outer.getSimpleName().matches(".*(Service|Interceptor|Messages)")
                || DESCRIPTOR_READERS.contains(outer.getSimpleName())
                || name.equals("GatewayService"));
    }

    private static DescribedPredicate<JavaClass> are(String description, Predicate<JavaClass> test) {
        return DescribedPredicate.describe(description, test);
    }
}
