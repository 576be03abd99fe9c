package host;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import java.lang.reflect.Field;
import java.net.ProxySelector;
import java.security.Security;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.logging.LogManager;
import java.util.logging.Logger;

/** Registers a node, prints the JVM-wide state that this has changed, and returns without closing the client. */
public class PlainHost {
    public static void main(String[] args) throws Exception {
        TimeZone.getDefault(); // The JDK sets user.timezone on first use.
        Set<String> before = state();
        GatewayClient.builder().settings(System::getProperty).build().register(NodeDescription.of("127.0.0.1", 5000));
        Set<String> changed = state();
        changed.removeAll(before);
        System.out.println("changed: " + changed);
    }

    private static Set<String> state() throws Exception {
        Set<String> state = new TreeSet<>();
        for (String name : Collections.list(LogManager.getLogManager().getLoggerNames())) {
            Logger logger = Logger.getLogger(name);
            if (logger.getFilter() != null || logger.getLevel() != null) {
                state.add("logger " + name);
            }
        }
        System.getProperties().forEach((name, value) -> state.add(name + "=" + value));
        state.add("security providers " + List.of(Security.getProviders()));
        state.add("proxy selector " + ProxySelector.getDefault());
        state.add("exception handler " + Thread.getDefaultUncaughtExceptionHandler());
        Field hooks = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
        hooks.setAccessible(true);
        state.add("shutdown hooks " + ((Map<?, ?>) hooks.get(null)).keySet());
        return state;
    }
}
