package io.rollcall.client.internal.session;

import io.rollcall.v1.MemberProcess;
import io.rollcall.v1.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies this process, and looks up others on the same machine, through Linux's /proc (B4). The Python client builds
 * the same scope, so each client can answer for the other's processes.
 */
final class LocalProcesses {
    private static final Logger log = LoggerFactory.getLogger(LocalProcesses.class);
    private static final Path PROC = Path.of("/proc");

    /** A line of mountinfo for /proc, whose last field has the option hidepid with any value that turns it on. */
    private static final Pattern HIDING_MOUNT =
            Pattern.compile("(?:\\S+ ){4}/proc .*[ ,]hidepid=(?!(?:0|off)(?:,|$))\\S+");

    private static final Optional<NodeProcess> OWN = identify();

    private LocalProcesses() {}

    /** The fields of /proc/PID/stat that tell whether a process is still the same one, and is running. */
    private record Stat(int pid, char state, int threads, long startTime) {
        static Stat of(String process) throws IOException {
            String line = Files.readString(PROC.resolve(process).resolve("stat"), StandardCharsets.ISO_8859_1);
            // The second field is the program's name in parentheses, which may contain any character.
            String[] fromThird = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
            return new Stat(
                    Integer.parseInt(line.substring(0, line.indexOf(' '))),
                    fromThird[0].charAt(0),
                    Integer.parseInt(fromThird[17]),
                    Long.parseLong(fromThird[19]));
        }

        /** A process also shows as a zombie if only its first thread has exited. */
        boolean isDead() {
            return (state == 'Z' || state == 'X') && threads <= 1;
        }
    }

    /** Returns this process, or empty if this system cannot tell whether other processes have ended. */
    static Optional<NodeProcess> own() {
        return OWN;
    }

    private static Optional<NodeProcess> identify() {
        Path self = PROC.resolve("self");
        try {
            Stat stat = Stat.of("self");
            Object user = Files.getAttribute(self, "unix:uid");
            // /proc may belong to another PID namespace. It may also hide a privileged process even from its own user,
            // in which case root owns that process's files.
            if (stat.pid() != ProcessHandle.current().pid()
                    || !user.equals(Files.getAttribute(self.resolve("stat"), "unix:uid"))) {
                return Optional.empty();
            }
            if (mayHideProcesses() && !NullSignal.isAvailable()) {
                return Optional.empty();
            }
            Path clock = self.resolve("ns/time"); // Start times depend on it. It exists since Linux 5.6.
            String scope = String.join(
                    " ",
                    Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip(),
                    Files.readSymbolicLink(self.resolve("ns/pid")).toString(),
                    Files.isSymbolicLink(clock) ? Files.readSymbolicLink(clock).toString() : "",
                    Integer.toUnsignedString((Integer) user));
            return Optional.of(NodeProcess.newBuilder()
                    .setScope(scope)
                    .setPid(stat.pid())
                    .setStartTime(stat.startTime())
                    .build());
        } catch (IOException e) {
            log.debug(
                    "This process cannot be identified, so a killed member is noticed only by its lease: {}",
                    e.toString());
            return Optional.empty();
        }
    }

    /**
     * Returns whether /proc may omit a living process. With hidepid, it does so even for the same user, if the process
     * has another group or user namespace. The answer is not cached, because /proc can be mounted again.
     */
    private static boolean mayHideProcesses() {
        try {
            return hasHidepid(Files.readAllLines(PROC.resolve("self/mountinfo"), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            log.debug("Cannot read the options of /proc: {}", e.toString());
            return true;
        }
    }

    static boolean hasHidepid(List<String> mountinfo) {
        return mountinfo.stream().anyMatch(HIDING_MOUNT.asMatchPredicate());
    }

    /** Returns whether a process in this one's scope has certainly ended. */
    static boolean hasEnded(MemberProcess process) {
        try {
            Stat stat = Stat.of(Integer.toString(process.getPid()));
            return stat.startTime() != process.getStartTime() || stat.isDead();
        } catch (NoSuchFileException _) {
            return !mayHideProcesses() || NullSignal.findsNoProcess(process.getPid());
        } catch (IOException e) {
            log.debug("Cannot look up process {}: {}", process.getPid(), e.toString());
            return false;
        }
    }
}
