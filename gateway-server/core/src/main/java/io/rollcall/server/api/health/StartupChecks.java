package io.rollcall.server.api.health;

import io.netty.util.internal.PlatformDependent;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.transport.DirectMemory;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.JvmMemory;
import io.rollcall.server.base.system.OpenFiles;
import io.rollcall.server.base.system.OwnerOnly;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the process environment and resource limits for problems that do not prevent startup but may cause failures
 * later. Each result is a log message that includes a remedy.
 */
public final class StartupChecks {
    private StartupChecks() {}

    /**
     * Limits the direct memory that network buffers may use, and checks the process environment. The limit is derived
     * from the heap size. Must be called before any Netty class is used.
     *
     * @param isHangUpIgnored whether the process was started with SIGHUP ignored
     * @return a warning for each problem found, such as a low limit on open files
     */
    public static List<String> applyLimits(GatewayConfig config, boolean isHangUpIgnored) {
        JvmMemory memory = JvmMemory.current();
        DirectMemory.limit(GatewayBudget.directMemoryFor(memory.heap()));
        long maxOpenFiles = OpenFiles.limit();
        List<String> warnings = new ArrayList<>();
        if (isHangUpIgnored) {
            warnings.add("this process ignores SIGHUP, probably because it was started with nohup. SIGHUP therefore"
                    + " cannot trigger a reload (changed files are"
                    + " still reloaded automatically). To enable SIGHUP, start the gateway with setsid or a supervisor instead of"
                    + " nohup");
        }
        long needed = (long) config.get(Setting.MAX_CONNECTIONS) + OpenFiles.RESERVED;
        if (maxOpenFiles < needed) {
            warnings.add("this process is limited to " + maxOpenFiles + " open files, but needs " + needed
                    + " because max-connections is " + config.get(Setting.MAX_CONNECTIONS)
                    + ", so some connections will not be accepted; raise the hard limit to " + needed
                    + " (ulimit -Hn, LimitNOFILE), or " + lowerConnectionsHint(maxOpenFiles));
        }
        if (memory.heap() > memory.total() / 4 * 3) {
            warnings.add("the heap of " + (memory.heap() >> 20) + " MiB leaves too little of " + (memory.total() >> 20)
                    + " MiB for network buffers and TLS, so the kernel may kill the gateway; lower -Xmx to two thirds");
        }
        if (PlatformDependent.maxDirectMemory() < GatewayBudget.directMemoryFor(memory.heap())) {
            warnings.add("one tenant's unread replies can fill the direct memory; remove -XX:MaxDirectMemorySize");
        }
        config.secretFiles().forEach(file -> OwnerOnly.permissionWarning(file).ifPresent(warnings::add));
        return warnings;
    }

    private static String lowerConnectionsHint(long maxOpenFiles) {
        long available = maxOpenFiles - OpenFiles.RESERVED;
        return available > 0
                ? "lower max-connections to " + available
                : "raise the limit by less and also lower max-connections";
    }
}
