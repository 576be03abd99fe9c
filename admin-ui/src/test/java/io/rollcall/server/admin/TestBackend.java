package io.rollcall.server.admin;

import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.tenant.TenantPart;
import java.lang.reflect.Constructor;
import java.util.stream.Stream;

/** Builds the components behind a facade from only those that a test needs. All others are null. */
public final class TestBackend {
    private TestBackend() {}

    /** Puts each part into the components of {@link Backend} and of {@link TenantPart} that have its type. */
    public static Backend of(Object... parts) {
        return fill(
                Backend.class,
                Stream.concat(Stream.of(parts), Stream.of(fill(TenantPart.class, parts)))
                        .toArray());
    }

    private static <T> T fill(Class<T> record, Object[] parts) {
        Constructor<?> constructor = record.getConstructors()[0];
        try {
            return record.cast(constructor.newInstance(Stream.of(constructor.getParameterTypes())
                    .map(type -> Stream.of(parts)
                            .filter(type::isInstance)
                            .findFirst()
                            .orElse(null))
                    .toArray()));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
