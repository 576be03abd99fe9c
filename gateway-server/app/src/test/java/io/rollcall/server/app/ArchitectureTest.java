package io.rollcall.server.app;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameStartingWith;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.Slice;
import io.grpc.ServerInterceptors;
import io.rollcall.server.admin.AdminConsole;
import io.rollcall.server.admin.AdminPart;
import io.rollcall.server.admin.auth.ApiTokenAuthenticator;
import io.rollcall.server.admin.auth.AuthFilter;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.backend.NodeViews;
import io.rollcall.server.admin.backend.QuotaUsage;
import io.rollcall.server.admin.backend.advice.NodeDiagnoser;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.RegistryPart;
import io.rollcall.server.tenant.TenantPart;
import io.rollcall.server.tenant.identity.EnrollmentState;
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
@AnalyzeClasses(packages = "io.rollcall.server", importOptions = ArchitectureTest.MainClasses.class)
@ArchTag("lint")
class ArchitectureTest {
    /** Classes that read method options from the protobuf descriptors but never handle messages. */
    private static final Set<String> DESCRIPTOR_READERS =
            Set.of("MethodPermissions", "MethodTraffic", "PermissionCheck");

    /** The parts, highest first. Each is a package directly under {@code io.rollcall.server}. */
    private static final List<String> PARTS =
            List.of("app", "admin", "api", "tenant", "cluster", "store", "access", "registry", "base");

    @ArchTest
    static final ArchRule parts_dependOnlyOnLowerParts = classes().should(new ArchCondition<>("use lower parts") {
        @Override
        public void check(JavaClass type, ConditionEvents events) {
            type.getDirectDependenciesFromSelf().stream()
                    .filter(dependency -> depth(dependency.getTargetClass()) < depth(type))
                    .forEach(dependency ->
                            events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription())));
        }
    });

    @ArchTest
    static final ArchRule corePackages_haveNoCycles = slices().matching("io.rollcall.server.(**)")
            .that(DescribedPredicate.describe(
                    "belong to the core", (Slice slice) -> !slice.getNamePart(1).startsWith("admin")))
            .should()
            .beFreeOfCycles()
            // The registry's wiring shares a package with the classes that its subpackages use.
            .ignoreDependency(type(RegistryPart.class), DescribedPredicate.alwaysTrue());

    @ArchTest
    static final ArchRule consolePackages_haveNoCycles =
            slices().matching("io.rollcall.server.admin.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule registry_usesNoWireProtocolAndNoStorage = noClasses()
            .that()
            .resideInAPackage("..server.registry..")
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
            .resideOutsideOfPackages("..server.cluster", "..store.backup", "..app.command")
            .should()
            .callMethod(GatewayConfig.class, "isShared")
            .orShould()
            .callMethod(GatewayConfig.class, "isEmbedded");

    @ArchTest
    static final ArchRule onlyTheCluster_usesTheEtcdStore = noClasses()
            .that()
            .resideOutsideOfPackages("..server.cluster..", "..store.etcd", "..store.backup", "..app.command")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("..store.etcd");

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
            .resideInAPackage("..api.health")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("..access.auth", "..access.cert", "..access.token", "..access.trust", "..access.grpc");

    @ArchTest
    static final ArchRule onlyAuthAndEnrollment_useTheJwtLibrary = noClasses()
            .that()
            .resideOutsideOfPackages("..access..", "..tenant..", "..admin.auth.oidc")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.nimbusds..");

    @ArchTest
    static final ArchRule theStoreAndTheServices_doNotUseTls = noClasses()
            .that()
            .resideOutsideOfPackages("..access..", "..base.identity", "..tenant..", "..admin..", "..cluster.peer")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("javax.net.ssl..", "java.security.cert..", "io.netty.handler.ssl..");

    /** Authentication must not depend on gRPC, so that other APIs can use the same authentication code. */
    @ArchTest
    static final ArchRule auth_doesNotDependOnGrpc = noClasses()
            .that()
            .resideInAPackage("io.rollcall.server.access.auth")
            .should()
            .transitivelyDependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "io.rollcall.v1..", "com.google.protobuf..", "com.google.rpc..");

    @ArchTest
    static final ArchRule onlyHttpEndpoints_dependOnTheWebServer = noClasses()
            .that()
            .resideOutsideOfPackages("..access.https..", "..admin..", "..api.enroll", "..api.health", "..api.metrics")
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
            .resideInAnyPackage("..server.registry", "..registry.leader")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now");

    /** Pages and API routes may use the core's values, but none of the objects behind the facade (I1). */
    @ArchTest
    static final ArchRule pages_reachTheCoreOnlyThroughTheFacade = noClasses()
            .that()
            .resideInAPackage("..server.admin.*..")
            .and()
            .resideOutsideOfPackages("..admin.backend..", "..admin.viewer")
            .and(are(
                    "not part of a facade",
                    type -> !type.getName().matches(".*(Facade|NamespaceChange|NamespacePermission)(\\$.*)?")))
            .should()
            .dependOnClassesThat(are("behind the facade", ArchitectureTest::isBehindTheFacade))
            .orShould()
            .accessTargetWhere(DescribedPredicate.describe(
                    "is the facade's backend",
                    access -> access.getTargetOwner().isEquivalentTo(AdminFacade.class)
                            && access.getName().equals("backend")));

    @ArchTest
    static final ArchRule onlyAuthentication_choosesTheRolesOfAFacade = noClasses()
            .that()
            .doNotBelongToAnyOf(
                    AdminPart.class,
                    AdminConsole.class,
                    AdminFacade.class,
                    AuthFilter.class,
                    ApiTokenAuthenticator.class)
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(AdminFacade.Factory.class);

    /** A page that kept one user's facade could show that user's data to another. Streams are grouped by roles. */
    @ArchTest
    static final ArchRule pages_keepNoFacade = noFields()
            .that()
            .areDeclaredInClassesThat()
            .resideOutsideOfPackages("..admin.viewer", "..admin.web.live")
            .should()
            .haveRawType(JavaClass.Predicates.simpleNameEndingWith("Facade"));

    @ArchTest
    static void architecturePage_listsExactlyThePartsThatExist(JavaClasses classes) throws IOException {
        String page = Files.readString(Checkout.path("docs/architecture.md"));
        Stream<String> listed = Pattern.compile("^\\| `([a-z]+)` \\|", Pattern.MULTILINE)
                .matcher(page.substring(page.indexOf("## The nine parts"), page.indexOf("## The core")))
                .results()
                .map(row -> row.group(1));

        assertThat(classes.stream().map(ArchitectureTest::depth).distinct()).hasSameSizeAs(PARTS);
        assertThat(listed).containsExactlyElementsOf(PARTS);
    }

    @ArchTest
    static void eachClassName_hasOneMeaning(JavaClasses classes) {
        assertThat(classes.stream()
                        .filter(type ->
                                type.isTopLevelClass() && !type.getPackageName().contains(".jte"))
                        .map(JavaClass::getSimpleName)
                        .filter(name -> !name.equals("package-info")))
                .doesNotHaveDuplicates();
    }

    /** Returns the position of the class's part in {@link #PARTS}. A library is below all parts. */
    private static int depth(JavaClass type) {
        if (!type.getPackageName().startsWith("io.rollcall.server")) {
            return PARTS.size();
        }
        String part = type.getBaseComponentType().getName().split("\\.")[3];
        assertThat(PARTS).as("the list of parts").contains(part);
        return PARTS.indexOf(part);
    }

    private static boolean isNotApiClass(JavaClass type) {
        String name = type.getSimpleName();
        JavaClass outer = type.getEnclosingClass().orElse(type);
        return !(outer.getSimpleName().matches(".*(Service|Interceptor|Messages)")
                || DESCRIPTOR_READERS.contains(outer.getSimpleName())
                || name.equals("GatewayService"));
    }

    private static boolean isBehindTheFacade(JavaClass type) {
        return type.getPackageName().startsWith(Backend.class.getPackageName())
                || type.getName().matches("io.rollcall.server.[a-z]+.[A-Za-z]+Part")
                || Stream.of(
                                Backend.class,
                                TenantPart.class,
                                NodeViews.class,
                                NodeDiagnoser.class,
                                QuotaUsage.class,
                                EnrollmentState.class)
                        .flatMap(holder -> Stream.of(holder.getDeclaredFields()))
                        .anyMatch(field -> type.isEquivalentTo(field.getType())
                                && type.getName().startsWith("io.rollcall."));
    }

    private static DescribedPredicate<JavaClass> are(String description, Predicate<JavaClass> test) {
        return DescribedPredicate.describe(description, test);
    }

    /** Leaves out the tests, which other modules supply as jars. */
    static final class MainClasses implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/") && !location.contains("-tests.jar");
        }
    }
}
