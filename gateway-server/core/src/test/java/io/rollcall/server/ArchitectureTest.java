package io.rollcall.server;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameStartingWith;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.grpc.ServerInterceptors;
import io.rollcall.server.auth.identity.CallIdentity;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Enforces the allowed dependencies between the server's packages. */
@AnalyzeClasses(packages = "io.rollcall.server", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /** Classes that read method options from the protobuf descriptors but never handle messages. */
    private static final Set<String> DESCRIPTOR_READERS = Set.of("MethodPermissions", "MethodTraffic", "Access");

    private static final String[] DOMAIN = {
        "..server.namespace", "..server.leader", "..server.registry", "..server.liveness", "..server.watch"
    };

    /** Every package, lowest first. A package may depend only on the packages before it. The root package is "". */
    private static final List<String> LAYERS = List.of(
            "namespace",
            "ops.system",
            "ops.watchdog",
            "ops.alarm",
            "ops.logging",
            "error",
            "auth.identity",
            "leader",
            "registry",
            "liveness",
            "watch",
            "config",
            "ops.reload",
            "limits",
            "auth.cert",
            "auth.token",
            "auth.trust",
            "auth",
            "auth.expiry",
            "auth.grpc",
            "auth.access",
            "limits.admission",
            "transport",
            "store",
            "store.memory",
            "store.sqlite",
            "store.etcd",
            "api.xds",
            "audit",
            "enroll.keys",
            "enroll.state",
            "enroll.kubernetes",
            "enroll",
            "backup",
            "cluster.membership",
            "pki",
            "cluster.ownership",
            "cluster.replica",
            "cluster.trust",
            "cluster.peer",
            "cluster.forward",
            "cluster",
            "deletion",
            "ops.health",
            "ops.metrics",
            "api.registry",
            "api.heartbeat",
            "api.watch",
            "api.enroll",
            "api",
            "console.history",
            "console.events",
            "console",
            "check",
            "init",
            "",
            "command");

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
    static final ArchRule root_holdsOnlyGatewayAndLifecycle = classes()
            .that()
            .resideInAPackage("io.rollcall.server")
            .should()
            .haveNameMatching(".*\\.(Gateway|Lifecycle|package-info)(\\$.*)?");

    @ArchTest
    static final ArchRule domain_usesNoWireProtocolAndNoStorage = noClasses()
            .that()
            .resideInAnyPackage(DOMAIN)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.grpc..",
                    "io.netty..",
                    "com.google.protobuf..",
                    "io.rollcall.v1..",
                    "io.rollcall.peer..",
                    "java.nio.file..",
                    "java.sql..");

    /** The commands work on the store directly, without a gateway. */
    @ArchTest
    static final ArchRule onlyTheCluster_checksTheKindOfStore = noClasses()
            .that()
            .resideOutsideOfPackages("..server.cluster", "..server.backup", "..server.command")
            .should()
            .callMethod(GatewayConfig.class, "isShared")
            .orShould()
            .callMethod(GatewayConfig.class, "isEmbedded");

    @ArchTest
    static final ArchRule onlyTheCluster_usesTheEtcdStore = noClasses()
            .that()
            .resideOutsideOfPackages("..server.cluster..", "..store.etcd", "..server.backup", "..server.command")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("..store.etcd");

    @ArchTest
    static final ArchRule onlyTheConsole_usesTheUi = noClasses()
            .that()
            .resideOutsideOfPackage("..server.console..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.rollcall.adminui..");

    @ArchTest
    static final ArchRule onlyInterceptors_addsInterceptorsToAService = noClasses()
            .that()
            .doNotHaveSimpleName("Interceptors")
            .should()
            .callMethodWhere(target(owner(type(ServerInterceptors.class))).and(target(nameStartingWith("intercept"))));

    /** An orchestrator must be able to probe a gateway without credentials. */
    @ArchTest
    static final ArchRule healthChecks_doNotAuthenticate = noClasses()
            .that()
            .resideInAPackage("..ops.health")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("..server.auth..");

    @ArchTest
    static final ArchRule onlyAuthAndEnrollment_useTheJwtLibrary = noClasses()
            .that()
            .resideOutsideOfPackages("..auth..", "..server.enroll..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.nimbusds..");

    @ArchTest
    static final ArchRule onlyAuthEnrollmentAndTransport_useTls = noClasses()
            .that()
            .resideOutsideOfPackages("..auth..", "..server.enroll..", "..transport..", "..cluster.peer")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("javax.net.ssl..", "java.security.cert..", "io.netty.handler.ssl..");

    /** Authentication must not depend on gRPC, so that other APIs can use the same authentication code. */
    @ArchTest
    static final ArchRule auth_doesNotDependOnGrpc = noClasses()
            .that()
            .resideInAPackage("io.rollcall.server.auth")
            .should()
            .transitivelyDependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "io.rollcall.v1..", "com.google.protobuf..", "com.google.rpc..");

    @ArchTest
    static final ArchRule onlyHttpEndpoints_dependOnTheWebServer = noClasses()
            .that()
            .resideOutsideOfPackages("..api.enroll", "..ops.health", "..ops.metrics")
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

    @ArchTest
    static void architecturePage_listsExactlyThePackagesThatExist(JavaClasses classes) throws IOException {
        String page = Files.readString(Checkout.path("docs/architecture.md"));
        Stream<String> listed = Pattern.compile("^\\| `([a-z.]+)` \\|", Pattern.MULTILINE)
                .matcher(page.substring(page.indexOf("## Packages")))
                .results()
                .map(row -> row.group(1));
        assertThat(classes.stream().map(ArchitectureTest::layer).distinct()).hasSameSizeAs(LAYERS);
        assertThat(listed)
                .containsExactlyElementsOf(
                        LAYERS.stream().filter(name -> !name.isEmpty()).toList());
    }

    /** Returns the position in {@link #LAYERS} of the class's package, or -1 for a class outside the server. */
    private static int layer(JavaClass type) {
        if (!type.getPackageName().startsWith("io.rollcall.server")) {
            return -1;
        }
        String name = type.getPackageName().replaceFirst("io.rollcall.server.?", "");
        assertThat(LAYERS).as("the list of packages").contains(name);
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
