package io.rollcall.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.SessionListener;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class LegacyListenerTest {

    /** If LegacyListener inherited a default method, it would silently drop that event instead of forwarding it. */
    @Test
    void everyCallback_isOverridden() {
        assertThat(LegacyListener.class.getMethods())
                .filteredOn(method -> method.getDeclaringClass() == SessionListener.class)
                .extracting(Method::getName)
                .isEmpty();
    }
}
