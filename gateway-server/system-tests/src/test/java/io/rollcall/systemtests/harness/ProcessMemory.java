package io.rollcall.systemtests.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The memory that a gateway process uses after a full garbage collection, in bytes. Heap usage is read from the JVM's
 * class histogram, and direct memory usage is read from the gateway's metrics.
 */
public record ProcessMemory(long heap, long direct) {
    private static final Pattern LIVE = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)\\s*$");
    private static final Pattern DIRECT = Pattern.compile("(?m)^rollcall_memory_direct_bytes (\\S+)$");

    public static ProcessMemory of(GatewayProcess gateway) throws Exception {
        long heap = Long.parseLong(extract(LIVE, jcmd(gateway, "GC.class_histogram")));
        return new ProcessMemory(heap, direct(gateway));
    }

    /** Returns the direct memory in use, in bytes, without running a garbage collection. */
    public static long direct(GatewayProcess gateway) throws Exception {
        return (long) Double.parseDouble(extract(DIRECT, ConsoleHttp.scrape(gateway)));
    }

    private static String extract(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.find()) {
            throw new AssertionError("no match for " + pattern + " in " + text);
        }
        return matcher.group(1);
    }

    private static String jcmd(GatewayProcess gateway, String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(gateway.process().pid()),
                        command))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new AssertionError(output);
        }
        return output;
    }
}
