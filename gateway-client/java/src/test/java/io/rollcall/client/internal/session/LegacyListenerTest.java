package io.rollcall.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.SessionListener;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class LegacyListenerTest {

    /** The interface's default methods would silently drop an event. */
    @Test
    void everyCallback_isOverridden() {
        assertThat(LegacyListener.class.getMethods())
                .filteredOn(method -> method.getDeclaringClass() == SessionListener.class)
                .extracting(Method::getName)
                .isEmpty();
    }
}
