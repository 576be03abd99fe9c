package io.rollcall.server.testing;

import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.security.auth.module.UnixSystem;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An external program that tests run. If the program is missing, the test is skipped with a message that says what to
 * install. In CI, {@code scripts/test} treats a skipped test as a failure.
 */
public enum Tool {
    ALERTMANAGER("prometheus-alertmanager", "prometheus-alertmanager"),
    CHROMIUM("chromium", "chromium"),
    CHROOT("chroot", "coreutils"),
    COMPOSE("docker-compose", "docker-compose"),
    CURL("curl", "curl"),
    DPKG("dpkg", "dpkg"),
    ETCD("etcd", "etcd-server"),
    ETCDCTL("etcdctl", "etcd-client"),
    ETCDUTL("etcdutl", "etcd-client"),
    GALERA_TRANSFER("wsrep_sst_rsync", "mariadb-server"),
    STUNNEL("stunnel", "stunnel4"),
    HAPROXY("haproxy", "haproxy"),
    IP("ip", "iproute2"),
    MAN("man", "man-db"),
    MARIADB("mariadbd", "mariadb-server"),
    MARIADB_BACKUP("mariadb-backup", "mariadb-backup"),
    MONGOD("mongod", "mongodb-org-server"),
    MONGOSH("mongosh", "mongodb-mongosh"),
    NGINX("nginx", "nginx"),
    NODE("node", "nodejs"),
    NSENTER("nsenter", "util-linux"),
    OPENSSL("openssl", "openssl"),
    PODMAN("podman", "podman crun"),
    PRLIMIT("prlimit", "util-linux"),
    PROMETHEUS("prometheus", "prometheus"),
    PROMTOOL("promtool", "prometheus"),
    PYTHON("python3", "python3"),
    SETPRIV("setpriv", "util-linux"),
    SKOPEO("skopeo", "skopeo"),
    SOCAT("socat", "socat"),
    SQUID("squid", "squid"),
    SSLSCAN("sslscan", "sslscan"),
    SYSTEMD_ANALYZE("systemd-analyze", "systemd"),
    TINYPROXY("tinyproxy", "tinyproxy-bin"),
    UNSHARE("unshare", "util-linux");

    /**
     * The directory into which {@code scripts/test} unpacks the Debian packages of servers such as etcd. The packages
     * are unpacked rather than installed, because installing them would start system services.
     */
    public static final Path UNPACKED = Checkout.path("target/tools");

    private final String program;
    private final String debianPackage;

    Tool(String program, String debianPackage) {
        this.program = program;
        this.debianPackage = debianPackage;
    }

    /** Returns the absolute path of the program. Skips the calling test if the program is not found. */
    public String path() {
        return find().orElseGet(() -> abort(missing(program, debianPackage)));
    }

    /** Returns the absolute path of a program that a test can do without. */
    public Optional<String> find() {
        Stream<Path> searchPath =
                Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of);
        Stream<Path> others = Stream.of(
                        "/usr/sbin", "usr/bin", "usr/sbin", "compose/bin", "mongodb/bin", "mongosh/node_modules/.bin")
                .map(UNPACKED::resolve);
        return Stream.concat(searchPath, others)
                .map(directory -> directory.resolve(program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst()
                .map(Path::toString);
    }

    /** Returns the message to show when a test is skipped because a program or library is missing. */
    public static String missing(String name, String debianPackage) {
        return name + " is missing (on Debian or Ubuntu: apt-get install " + debianPackage + ")";
    }

    /**
     * Skips the calling test unless it runs as root on Linux.
     *
     * @param purpose the operation that needs root, such as "mounting a small disk", for use in the skip message
     */
    public static void requireRoot(String purpose) {
        assumeTrue(
                System.getProperty("os.name").equals("Linux") && new UnixSystem().getUid() == 0,
                purpose + " needs root on Linux");
    }
}
