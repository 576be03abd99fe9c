package io.rollcall.server.api.health;

import io.netty.util.internal.PlatformDependent;
import io.rollcall.server.access.limits.MemoryEstimate;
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
     * Fits the network buffers into the memory that the configuration leaves free, and returns the warnings for this
     * process. Must be called before any Netty class is used.
     *
     * @param isHangUpIgnored whether the process was started with SIGHUP ignored
     */
    public static List<String> applyLimits(GatewayConfig config, boolean isHangUpIgnored) {
        JvmMemory memory = JvmMemory.current();
        DirectMemory.limit(MemoryEstimate.of(config, 0).directBudget(memory));
        return warnings(config, isHangUpIgnored, OpenFiles.limit(), memory, PlatformDependent.maxDirectMemory());
    }

    /** Repeats the memory check with the managed namespaces, which are known only once the store is open. */
    public static List<String> checkMemory(GatewayConfig config, int managed) {
        return managed == 0
                ? List.of()
                : MemoryEstimate.of(config, managed)
                        .shortages(JvmMemory.current(), PlatformDependent.maxDirectMemory());
    }

    private static List<String> warnings(
            GatewayConfig config, boolean isHangUpIgnored, long maxOpenFiles, JvmMemory memory, long direct) {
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
        warnings.addAll(MemoryEstimate.of(config, 0).shortages(memory, direct));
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
