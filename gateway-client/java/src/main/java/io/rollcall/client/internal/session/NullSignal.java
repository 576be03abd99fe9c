package io.rollcall.client.internal.session;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls {@code kill(pid, 0)}, which sends no signal, and finds even a process that /proc hides. {@link ProcessHandle}
 * is no substitute, because it reads /proc. Initializing this class takes time, and makes the JVM print a warning
 * unless native access is enabled, so use it only where it is needed.
 */
final class NullSignal {
    private static final Logger log = LoggerFactory.getLogger(NullSignal.class);
    private static final int ESRCH = 3;
    private static final Optional<MethodHandle> KILL = link();

    private NullSignal() {}

    @SuppressWarnings("restricted") // The descriptor is that of kill(2), which takes no pointer.
    private static Optional<MethodHandle> link() {
        try {
            Linker linker = Linker.nativeLinker();
            return Optional.of(linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("kill"),
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT),
                    Linker.Option.captureCallState("errno")));
        } catch (RuntimeException | LinkageError e) {
            log.info(
                    "/proc hides processes, and this JVM cannot call kill(2), so a killed member is noticed only by"
                            + " its lease; enable native access to change that: {}",
                    e.toString());
            return Optional.empty();
        }
    }

    /** Returns whether this process can make the call. */
    static boolean isAvailable() {
        return errno((int) ProcessHandle.current().pid()).equals(OptionalInt.of(0));
    }

    /** Returns whether the kernel states that no process has this ID. */
    static boolean findsNoProcess(int pid) {
        return errno(pid).equals(OptionalInt.of(ESRCH));
    }

    /** Returns the call's error number, 0 if it has succeeded, or empty if it cannot be made. */
    private static OptionalInt errno(int pid) {
        if (KILL.isEmpty()) {
            return OptionalInt.empty();
        }
        StructLayout layout = Linker.Option.captureStateLayout();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(layout);
            int result = (int) KILL.get().invokeExact(state, pid, 0);
            return OptionalInt.of(
                    result == 0 ? 0 : state.get(JAVA_INT, layout.byteOffset(PathElement.groupElement("errno"))));
        } catch (Throwable e) { // A method handle declares every exception.
            log.warn("Cannot check whether process {} exists: {}", pid, e.toString());
            return OptionalInt.empty();
        }
    }
}
