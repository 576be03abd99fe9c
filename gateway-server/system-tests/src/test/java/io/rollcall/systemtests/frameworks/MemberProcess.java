package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.rollcall.systemtests.harness.ChildProcess;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** A member in its own JVM, so that a test can kill it. The process prints its status twice per second. */
final class MemberProcess implements AutoCloseable {
    private static final String STATUS = "status ";
    private static final String HALT_BEFORE_READY = "--halt-before-ready";
    private static final int HALTED = 9;

    private final int id;
    private final ChildProcess process;

    /** @param served the number of successful calls of {@link Framework.Member#serve} */
    record Status(String clusterId, int memberCount, boolean isLeader, long served) {}

    /**
     * @param haltBeforeReady whether the process dies after it has created its cluster, just before its ready report
     */
    MemberProcess(Framework framework, int id, Map<String, String> settings, Path storage, boolean haltBeforeReady) {
        this.id = id;
        framework.reservePort(storage);
        this.process = ChildProcess.java(
                System.getProperty("java.class.path"),
                MemberProcess.class.getName(),
                List.of(
                        framework.getClass().getName(),
                        Integer.toString(id),
                        settings.get("credentials"),
                        settings.get("targets"),
                        storage.toString(),
                        haltBeforeReady ? HALT_BEFORE_READY : "--run",
                        settings.getOrDefault("peer-tls", "")));
    }

    int id() {
        return id;
    }

    ChildProcess process() {
        return process;
    }

    /** Returns the latest status, or empty while the member is not ready. */
    Optional<Status> status() {
        return process.lines().stream()
                .filter(line -> line.startsWith(STATUS))
                .reduce((_, later) -> later)
                .map(line -> line.split(" "))
                .map(words -> new Status(
                        words[1],
                        Integer.parseInt(words[2]),
                        Boolean.parseBoolean(words[3]),
                        Long.parseLong(words[4])));
    }

    void awaitHalt() throws InterruptedException {
        assertThat(process.exitCode()).isEqualTo(HALTED);
    }

    /** Kills the process, and waits until it has released its port and its storage. */
    @Override
    public void close() {
        process.close();
    }

    /** Includes the latest output, so that a failed assertion explains itself. */
    @Override
    public String toString() {
        List<String> lines = List.copyOf(process.lines());
        return "member " + id + " " + lines.subList(Math.max(0, lines.size() - 15), lines.size());
    }

    public static void main(String[] arguments) throws Exception {
        ProcessHandle.current()
                .parent()
                .orElseThrow()
                .onExit()
                .thenRun(() -> Runtime.getRuntime().halt(1));
        if (arguments[5].equals(HALT_BEFORE_READY)) {
            haltBeforeReadyReport();
        }
        Framework framework =
                (Framework) Class.forName(arguments[0]).getDeclaredConstructor().newInstance();
        Map<String, String> settings =
                new HashMap<>(Map.of("credentials", arguments[2], "targets", arguments[3], "exit-jvm", "true"));
        if (!arguments[6].isEmpty()) {
            settings.put("peer-tls", arguments[6]);
        }
        Framework.Member member;
        try {
            member = framework.start(Integer.parseInt(arguments[1]), settings, Path.of(arguments[4]));
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
            return;
        }
        for (long served = 0; ; Thread.sleep(500)) {
            try {
                System.out.println(STATUS + member.clusterId() + " " + member.memberCount() + " " + member.isLeader()
                        + " " + served);
                member.serve();
                served++;
            } catch (Exception e) {
                System.out.println("cannot serve: " + e);
            }
        }
    }

    private static void haltBeforeReadyReport() {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getMessage().contains("is reporting ready")) {
                    Runtime.getRuntime().halt(HALTED);
                }
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.rollcall.client.internal.session.MemberReports");
        logger.setLevel(Level.DEBUG);
        logger.addAppender(appender);
    }
}
