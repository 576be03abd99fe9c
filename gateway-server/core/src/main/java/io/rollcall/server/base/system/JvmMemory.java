package io.rollcall.server.base.system;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The memory limits of a JVM, in bytes.
 *
 * @param total the memory limit of the container, or the machine's memory if there is no such limit
 * @param heap the maximum heap size ({@code -Xmx})
 */
public record JvmMemory(long total, long heap) {
    /**
     * Returns the limits of this JVM. If {@code -XX:MaxRAM} is set, its value is used as the total memory, as the JVM
     * itself does.
     */
    public static JvmMemory current() {
        long usableHeap = Runtime.getRuntime().maxMemory();
        long detected =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        return new JvmMemory(
                option("MaxRAM").orElse(detected), option("MaxHeapSize").orElse(usableHeap));
    }

    /** Returns the value of {@code -XX:MaxDirectMemorySize}, or empty if that option is not set. */
    public static Optional<Long> configuredDirectMemory() {
        return option("MaxDirectMemorySize").filter(bytes -> bytes > 0);
    }

    /** Returns the value of a numeric JVM option, or empty if the option has its built-in default or does not exist. */
    private static Optional<Long> option(String name) {
        @Nullable HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        try {
            return Optional.ofNullable(jvm)
                    .map(bean -> bean.getVMOption(name))
                    .filter(option -> option.getOrigin() != VMOption.Origin.DEFAULT)
                    .map(option -> Long.parseLong(option.getValue()));
        } catch (IllegalArgumentException unknownOption) {
            return Optional.empty();
        }
    }
}
