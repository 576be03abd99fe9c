package io.rollcall.systemtests.harness;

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

/**
 * Measures the threads, channels and heap that clients use in this JVM. Heap figures count only the objects that
 * survive a full garbage collection.
 */
public final class ClientResources {
    private static final Pattern CLIENT_CLASSES =
            Pattern.compile("(?m)^\\s*\\d+:\\s+(\\d+)\\s+\\d+\\s+io\\.(?:rollcall\\.client|grpc|netty)\\.");
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)\\s*$");

    private final List<Object> resourcesBefore = resources();

    /**
     * Records the threads and channels that already exist, so that leftovers from earlier tests are not reported as
     * leaks.
     */
    public ClientResources() {}

    /**
     * Waits until every client thread and gRPC channel that is newer than this object has been released. gRPC's
     * internal threads are ignored, because they are shared by the whole JVM and keep running while any channel is
     * open.
     */
    public void awaitAllReleased() {
        await().untilAsserted(() -> assertThat(resources()).isSubsetOf(resourcesBefore));
    }

    private static List<Object> resources() {
        Stream<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("rollcall-"));
        return Stream.<Object>concat(threads, InternalChannelz.instance().getRootChannels(0, 10_000).channels.stream())
                .toList();
    }

    /** Returns the names of all Rollcall client threads and gRPC threads. */
    public static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("rollcall-") || name.startsWith("grpc-"))
                .toList();
    }

    /** Returns the number of live objects that belong to the client, gRPC or Netty. */
    public static long liveObjects() throws JMException {
        return sum(CLIENT_CLASSES);
    }

    public static long liveBytes() throws JMException {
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
