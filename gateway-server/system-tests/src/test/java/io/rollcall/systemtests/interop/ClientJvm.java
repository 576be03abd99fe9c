package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.InternalChannelz;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;

/** What clients hold in this JVM. Memory is that of live objects, after a full collection. */
final class ClientJvm {
    private static final Pattern OF_CLIENTS =
            Pattern.compile("(?m)^\\s*\\d+:\\s+(\\d+)\\s+\\d+\\s+io\\.(?:rollcall\\.client|grpc|netty)\\.");
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)\\s*$");

    private final List<Object> resourcesBefore = resources();

    /** Records the threads and channels that exist now, because earlier tests may have left some. */
    ClientJvm() {}

    /**
     * Waits until the client threads and gRPC channels that were created since then are gone. gRPC's own threads are shared
     * by the whole JVM, and exit after its last channel.
     */
    void awaitNothingLeft() {
        await().untilAsserted(() -> assertThat(resources()).isSubsetOf(resourcesBefore));
    }

    private static List<Object> resources() {
        Stream<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("rollcall-"));
        return Stream.<Object>concat(threads, InternalChannelz.instance().getRootChannels(0, 10_000).channels.stream())
                .toList();
    }

    /** Returns the names of the threads of clients and of gRPC. */
    static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("rollcall-") || name.startsWith("grpc-"))
                .toList();
    }

    /** Returns how many objects of the client, gRPC and netty there are. */
    static long objects() throws JMException {
        return sum(OF_CLIENTS);
    }

    static long liveBytes() throws JMException {
        return sum(TOTAL);
    }

    private static long sum(Pattern pattern) throws JMException {
        Object histogram = ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
        long sum = 0;
        Matcher line = pattern.matcher(histogram.toString());
        while (line.find()) {
            sum += Long.parseLong(line.group(1));
        }
        return sum;
    }
}
