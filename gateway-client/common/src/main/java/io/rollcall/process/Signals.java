package io.rollcall.process;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/**
 * Accesses {@code sun.misc.Signal}, the JDK's only signal API, by reflection. Using that API directly causes a compiler
 * warning that cannot be suppressed, and the build treats warnings as errors.
 */
public final class Signals {
    private Signals() {}

    /**
     * Replaces the process's handler of a signal, such as {@code HUP}. Each time the signal arrives, the action runs on
     * a new thread.
     *
     * @return whether the process was ignoring the signal before this call, as it does under {@code nohup}. If such a
     *     signal is HUP, INT or TERM, the JVM keeps ignoring it, and the action never runs.
     * @throws ReflectiveOperationException if the JVM reserves the signal, or lacks the API
     */
    public static boolean handle(String name, Runnable action) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        InvocationHandler handling = (_, _, _) -> {
            action.run();
            return null;
        };
        Object listener = Proxy.newProxyInstance(Signals.class.getClassLoader(), new Class<?>[] {handler}, handling);
        Object before = signal.getMethod("handle", signal, handler)
                .invoke(null, signal.getConstructor(String.class).newInstance(name), listener);
        return handler.getField("SIG_IGN").get(null).equals(before);
    }
}
