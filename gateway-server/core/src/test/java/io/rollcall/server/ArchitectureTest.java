package io.rollcall.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.NamespaceRegistry;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Enforces the allowed dependencies between the server's packages. */
@AnalyzeClasses(packages = "io.rollcall.server", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /** Classes that read method options from the protobuf descriptors but never handle messages. */
    private static final Set<String> DESCRIPTOR_READERS = Set.of("MethodPermissions", "MethodTraffic", "Access");

    /** The packages, lowest first. A package may depend only on the packages before it. */
    private static final List<String> LAYERS = List.of(
            "namespace",
            "ops.system",
            "ops.watchdog",
            "error",
            "ops.alarm",
            "ops.logging",
            "auth.identity",
            "leader",
            "registry",
            "liveness",
            "watch",
            "config",
            "ops.reload",
            "limits",
            "auth",
            "limits.admission",
            "transport",
            "store",
            "api.xds",
            "audit",
            "cluster",
            "ops.health",
            "ops.metrics",
            "api",
            "console",
            "");

    @ArchTest
    static final ArchRule packages_dependOnlyOnLowerLayers = classes().should(new ArchCondition<>("use lower layers") {
        @Override
        public void check(JavaClass type, ConditionEvents events) {
            type.getDirectDependenciesFromSelf().stream()
                    .filter(dependency -> layer(dependency.getTargetClass()) > layer(type))
                    .forEach(dependency ->
                            events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription())));
        }
    });

    @ArchTest
    static final ArchRule onlyIdentity_usesTheJwtLibrary = noClasses()
            .that()
            .resideOutsideOfPackage("..auth..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.nimbusds..");

    @ArchTest
    static final ArchRule onlyIdentityAndTransport_useTls = noClasses()
            .that()
            .resideOutsideOfPackages("..auth..", "..transport..", "..cluster.peer")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("javax.net.ssl..", "java.security.cert..", "io.netty.handler.ssl..");

    /** Authentication must not depend on gRPC, so that other APIs can use the same authentication code. */
    @ArchTest
    static final ArchRule identity_doesNotDependOnGrpc = noClasses()
            .that()
            .resideInAPackage("io.rollcall.server.auth")
            .should()
            .transitivelyDependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "io.rollcall.v1..", "com.google.protobuf..", "com.google.rpc..");

    @ArchTest
    static final ArchRule onlyHttpEndpoints_dependOnTheWebServer = noClasses()
            .that()
            .resideOutsideOfPackages("..api.httpsd", "..ops.health", "..ops.metrics")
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
            .resideInAnyPackage("..server.registry", "..server.leader")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now");

    /** Returns the position in {@link #LAYERS} of the class's package, or -1 for a class outside the server. */
    private static int layer(JavaClass type) {
        if (!type.getPackageName().startsWith("io.rollcall.server")) {
            return -1;
        }
        String name = type.getPackageName().replaceFirst("io.rollcall.server.?", "");
        while (!LAYERS.contains(name)) {
            name = name.substring(0, name.lastIndexOf('.'));
        }
        return LAYERS.indexOf(name);
    }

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
