package io.rollcall.adminui;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;

/** Checks the dependencies between the console's packages, and that the console does not use gateway internals. */
@AnalyzeClasses(packages = "io.rollcall.adminui", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /**
     * ArchUnit analyzes bytecode, so this rule misses dependencies on compile-time constants, which the compiler
     * inlines.
     */
    @ArchTest
    static final ArchRule packages_haveNoCycles =
            slices().matching("io.rollcall.adminui.(*)..").should().beFreeOfCycles();

    /**
     * The console gets all its data through {@link ConsoleBackend}, and has no direct access to the gateway's keys,
     * tokens or node registry.
     */
    @ArchTest
    static final ArchRule console_doesNotDependOnGatewayInternals = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.rollcall.server..",
                    "io.rollcall.client..",
                    "io.rollcall.v1..",
                    "io.grpc..",
                    "io.netty..",
                    "com.google.protobuf..");

    @ArchTest
    static final ArchRule onlyOidc_dependsOnNimbus = noClasses()
            .that()
            .resideOutsideOfPackage("..oidc..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.nimbusds..");

    /**
     * A page that kept the unrestricted {@link ConsoleBackend} in a field could show one tenant's data to another.
     * Pages must instead use {@code Viewer.backend()}, which is restricted to the user who sent the request.
     */
    @ArchTest
    static final ArchRule pages_readTheGatewayPerViewer = noClasses()
            .that()
            .resideOutsideOfPackages("io.rollcall.adminui", "..viewer..", "..signin..", "..live..")
            .should(new ArchCondition<JavaClass>("keep a ConsoleBackend") {
                @Override
                public void check(JavaClass type, ConditionEvents events) {
                    type.getFields().stream()
                            .filter(field -> field.getRawType().isAssignableTo(ConsoleBackend.class))
                            .forEach(
                                    field -> events.add(SimpleConditionEvent.satisfied(field, field.getDescription())));
                }
            });
}
