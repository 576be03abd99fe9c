package io.rollcall.adminui.viewer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.adminui.ConsoleActions;
import io.rollcall.adminui.ConsoleAdmission;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleDeletion;
import io.rollcall.adminui.ConsoleEnrollment;
import io.rollcall.adminui.ConsoleReports;
import io.rollcall.adminui.OverviewBackend;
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
