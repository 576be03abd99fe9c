package io.rollcall.server.admin.viewer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.ConsoleActions;
import io.rollcall.server.admin.ConsoleAdmission;
import io.rollcall.server.admin.ConsoleBackend;
import io.rollcall.server.admin.ConsoleDeletion;
import io.rollcall.server.admin.ConsoleEnrollment;
import io.rollcall.server.admin.ConsoleReports;
import io.rollcall.server.admin.OverviewBackend;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@link PermittedBackend} and the related wrappers override every backend method, so that no method
 * bypasses the wrappers' access checks.
 */
class PermittedBackendTest {
    /**
     * Default methods must be overridden as well, because nothing guarantees that an inherited implementation returns
     * only data that the user may see.
     */
    @Test
    void everyBackendMethod_isOverridden() {
        Map<Class<?>, Class<?>> permitted = Map.of(
                ConsoleBackend.class,
                PermittedBackend.class,
                OverviewBackend.class,
                PermittedOverview.class,
                ConsoleReports.class,
                PermittedReports.class,
                ConsoleActions.class,
                PermittedActions.class,
                ConsoleAdmission.class,
                PermittedAdmission.class,
                ConsoleDeletion.class,
                PermittedDeletion.class,
                ConsoleEnrollment.class,
                PermittedEnrollment.class);
        permitted.forEach((backendInterface, declared) -> assertThat(Arrays.stream(backendInterface.getMethods())
                        .filter(method -> !Modifier.isStatic(method.getModifiers()))
                        .filter(method -> !isOverridden(method, declared)))
                .isEmpty());
    }

    private static boolean isOverridden(Method method, Class<?> permitted) {
        return Arrays.stream(permitted.getDeclaredMethods())
                .anyMatch(declared -> declared.getName().equals(method.getName())
                        && Arrays.equals(declared.getParameterTypes(), method.getParameterTypes()));
    }
}
