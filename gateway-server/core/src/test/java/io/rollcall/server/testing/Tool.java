package io.rollcall.server.testing;

import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.security.auth.module.UnixSystem;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * An external program that tests run. A test is skipped if its program is missing, with a message that says what to
 * install. In CI, {@code scripts/test} treats a skipped test as a failure.
 */
public enum Tool {
    CHROMIUM("chromium", "chromium"),
    ETCD("etcd", "etcd-server"),
    ETCDCTL("etcdctl", "etcd-client"),
    HAPROXY("haproxy", "haproxy"),
    IP("ip", "iproute2"),
    OPENSSL("openssl", "openssl"),
    PRLIMIT("prlimit", "util-linux"),
    PROMETHEUS("prometheus", "prometheus"),
    SETPRIV("setpriv", "util-linux"),
    SSLSCAN("sslscan", "sslscan");

    /** {@code scripts/test} unpacks servers here, because installing them would start a service. */
    public static final Path UNPACKED = Checkout.path("target/tools");

    private final String program;
    private final String debianPackage;

    Tool(String program, String debianPackage) {
        this.program = program;
        this.debianPackage = debianPackage;
    }

    /** Returns the absolute path of the program, or skips the calling test. */
    public String path() {
        Stream<Path> searchPath =
                Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of);
        Stream<Path> others =
                Stream.of(Path.of("/usr/sbin"), UNPACKED.resolve("usr/bin"), UNPACKED.resolve("usr/sbin"));
        return Stream.concat(searchPath, others)
                .map(directory -> directory.resolve(program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() -> abort(missing(program, debianPackage)))
                .toString();
    }

    /** Returns the reason for skipping a test whose program or library is missing. */
    public static String missing(String what, String debianPackage) {
        return what + " is missing (on Debian or Ubuntu: apt-get install " + debianPackage + ")";
    }

    /**
     * Skips the calling test unless it runs as root on Linux.
     *
     * @param purpose such as "mounting a small disk"
     */
    public static void requireRoot(String purpose) {
        assumeTrue(
                System.getProperty("os.name").equals("Linux") && new UnixSystem().getUid() == 0,
                purpose + " needs root on Linux");
    }
}
