package io.rollcall.server.access.transport;

import io.grpc.KnownLength;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.internal.PlatformDependent;
import io.rollcall.server.base.system.JvmMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * Limits the direct memory that network buffers may use. The rest of the direct memory stays available to the store,
 * the audit log and the console. Without the limit, a tenant that does not read its responses could fill direct memory
 * and make those components fail.
 *
 * <p>Netty enforces its own limit only if it can bypass the JVM's direct memory accounting, which requires the JVM
 * option {@code --add-opens java.base/java.nio=ALL-UNNAMED}. With the option, an allocation above Netty's limit fails
 * immediately. Without the option, Netty shares the JVM's limit with the rest of the process, and each allocation that
 * hits the limit makes the event loop trigger a garbage collection and sleep for half a second (see
 * {@code java.nio.Bits.reserveMemory}).
 */
public final class DirectMemory {
    private static final String NETTY_LIMIT_PROPERTY = "io.netty.maxDirectMemory";
    private static final String REFLECTION_PROPERTY = "io.netty.tryReflectionSetAccessible";
    private static final int NETWORK_QUARTERS = 3;

    /** The size of a gRPC message prefix: a compression flag and the length. */
    private static final int FRAME_HEADER_BYTES = 5;

    private static final int MAX_BUFFER_BYTES = 1 << 20;

    /**
     * The maximum size of a "small" reply, in bytes. Before most replies, the gateway checks that enough direct memory
     * is available. To save time, it skips this check for a small reply while Netty uses less than half of its limit.
     */
    private static final int SMALL_REPLY_BYTES = 64 << 10;

    /** The JVM's direct buffer pools. They include Netty's buffers unless Netty bypasses the JVM's accounting. */
    private static final List<BufferPoolMXBean> JVM_POOLS =
            ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .filter(pool -> pool.getName().equals("direct"))
                    .toList();

    private DirectMemory() {}

    /**
     * Limits Netty's direct memory, unless the system property {@code io.netty.maxDirectMemory} already sets a limit.
     * Must be called before any Netty class is used.
     *
     * @param budget the limit in bytes. It is ignored if {@code -XX:MaxDirectMemorySize} is set, in which case the
     *     limit is three quarters of that option's value.
     */
    public static void limit(long budget) {
        System.getProperties().putIfAbsent(REFLECTION_PROPERTY, "true");
        if (System.getProperty(NETTY_LIMIT_PROPERTY) == null) {
            long limit = JvmMemory.configuredDirectMemory()
                    .map(bytes -> bytes / 4 * NETWORK_QUARTERS)
                    .orElse(budget);
            System.setProperty(NETTY_LIMIT_PROPERTY, Long.toString(limit));
        }
    }

    /**
     * Checks that there is enough direct memory for a reply, by allocating that amount and releasing it again. The
     * released memory stays in the allocator's pool for this thread and is therefore available when gRPC writes the
     * reply. To keep heartbeats cheap, the check is skipped for small replies while less than half of Netty's limit is
     * in use.
     *
     * @throws OutOfMemoryError if the memory is not available
     */
    static void require(ByteBufAllocator allocator, KnownLength reply) {
        int bytes = length(reply);
        if (bytes > SMALL_REPLY_BYTES || !isLessThanHalfUsed()) {
            require(allocator, bytes);
        }
    }

    /**
     * Returns whether less than half of Netty's direct memory limit is in use. This method runs for every small reply,
     * so it avoids querying the JVM's buffer pools when Netty tracks its own usage.
     */
    private static boolean isLessThanHalfUsed() {
        long used = PlatformDependent.useDirectBufferNoCleaner() ? PlatformDependent.usedDirectMemory() : used();
        return used < PlatformDependent.maxDirectMemory() / 2;
    }

    /** Returns the number of off-heap bytes in use for messages and files. May be called from any thread. */
    public static long used() {
        long used =
                PlatformDependent.useDirectBufferNoCleaner() ? Math.max(0, PlatformDependent.usedDirectMemory()) : 0;
        for (BufferPoolMXBean pool : JVM_POOLS) {
            used += pool.getMemoryUsed();
        }
        return used;
    }

    /**
     * Allocates the given number of bytes in buffers of at most 1 MiB, as gRPC does when it writes a message, and then
     * releases the buffers. The recursion keeps all buffers allocated at the same time, because gRPC needs them all
     * together.
     */
    private static void require(ByteBufAllocator allocator, int bytes) {
        ByteBuf buffer = allocator.directBuffer(Math.min(bytes + FRAME_HEADER_BYTES, MAX_BUFFER_BYTES));
        try {
            if (bytes > MAX_BUFFER_BYTES) {
                require(allocator, bytes - MAX_BUFFER_BYTES);
            }
        } finally {
            buffer.release();
        }
    }

    private static int length(KnownLength reply) {
        try {
            return reply.available();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot determine the size of a reply", e);
        }
    }
}
