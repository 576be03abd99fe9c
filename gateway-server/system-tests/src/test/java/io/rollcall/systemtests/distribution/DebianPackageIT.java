package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.process.Build;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the Debian package with dpkg, in an overlay of this machine's root file system. */
@Tag("long")
class DebianPackageIT {
    private static final String UNIT = "/lib/systemd/system/rollcall-gateway.service";
    private static final String ENABLED_UNIT = "/etc/systemd/system/multi-user.target.wants/rollcall-gateway.service";
    private static final String PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    private static final String RELEASE = Distribution.VERSION.replace("-SNAPSHOT", "");
    private static final String EXPECT_STORE = "/etc/rollcall/expect-store";

    @TempDir
    private Path dir;

    private MountNamespace host;

    @BeforeEach
    void createHost() throws Exception {
        Tool.DPKG.path();
        Tool.SYSTEMD_ANALYZE.path();
        Path deb = Distribution.released("rollcall_VERSION_all.deb");
        // The empty /run hides the machine's own systemd. Container images have a policy-rc.d that forbids restarts.
        // With auto-update, each installation would also index all of the machine's man pages.
        host = new MountNamespace(dir.resolve("host"), """
                mkdir upper work
                mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work overlay root
                mount -t tmpfs tmpfs root/run
                mount -t tmpfs tmpfs root/tmp
                rm -f root/usr/sbin/policy-rc.d root/var/lib/man-db/auto-update
                """);
        Files.copy(deb, host.path("/tmp/rollcall.deb"));
        sh(Distribution.installJava());
    }

    @AfterEach
    void discardHost() {
        if (host != null) {
            host.close();
        }
    }

    @Test
    void withoutSystemd_theGatewayIsInstalledUpgradedAndPurged_andItsDataSurvives() throws Exception {
        assertThat(sh("dpkg -i /tmp/rollcall.deb")).contains("systemctl enable --now rollcall-gateway");
        checkInstallation();

        DevCerts certs = configure();
        try (GatewayProcess gateway = startUnit(certs);
                MemberChannel node = NodeCalls.node(gateway, 1)) {
            NodeCalls.register(node, 1, 1);
            assertThat(ProcessHandle.of(gateway.process().pid())
                            .orElseThrow()
                            .info()
                            .arguments()
                            .orElseThrow())
                    .contains("-Xmx2g");
            assertThat(mappedFiles(gateway)).contains(classArchive());
            sh("MAINPID=" + gateway.process().pid() + "; " + unitSetting("ExecReload"));
            gateway.awaitLogged("SIGHUP");
            gateway.shutDown();
        }

        assertThat(host.path(EXPECT_STORE)).doesNotExist();
        sh("echo JAVA_OPTS=-Xmx1g >>/etc/default/rollcall-gateway");
        String edited = sh("cat /etc/rollcall/gateway.yaml /etc/default/rollcall-gateway");
        assertThat(upgrade()).doesNotContain("systemctl enable");
        assertThat(sh("cat /etc/rollcall/gateway.yaml /etc/default/rollcall-gateway"))
                .isEqualTo(edited);
        try (GatewayProcess gateway = startUnit(certs);
                MemberChannel node = NodeCalls.node(gateway, 1)) {
            assertThat(NodeCalls.listed(node)).containsExactly(1);
            gateway.shutDown();
        }

        assertThatAnEmptyDataDirectoryIsRefused();

        sh("dpkg --remove rollcall");
        assertThat(host.path("/usr/share/rollcall")).doesNotExist();
        assertThat(host.path("/etc/rollcall/gateway.yaml")).exists();

        assertThat(sh("dpkg --purge rollcall")).contains("Keeping /var/lib/rollcall", "Keeping /etc/rollcall");
        assertThat(host.path("/etc/rollcall/gateway.yaml")).exists();
        assertThat(host.path("/etc/default/rollcall-gateway")).doesNotExist();
        assertThat(sh("stat -c %U:%G /var/lib/rollcall/registry.db /etc/rollcall/gateway/key.pem"))
                .isEqualTo("rollcall:rollcall\nroot:rollcall");
    }

    @Test
    void afterInit_theServiceStarts_butCannotReadTheAdministratorsToken() throws Exception {
        assertThat(sh("dpkg -i /tmp/rollcall.deb")).contains("rollcall-gateway init --dns-name");
        assertThat(sh("runuser -u rollcall -- " + unitSetting("ExecStart") + " 2>&1 || echo exit $?"))
                .contains("'rollcall-gateway init'")
                .endsWith("exit " + unitSetting("RestartPreventExitStatus"));

        assertThat(sh("umask 077; rollcall-gateway init --dns-name localhost")).contains("systemctl enable --now");

        assertThat(sh("cd /etc/rollcall; stat -c '%n %U:%G %a' admin.json ca-key.pem master.key")
                        .lines())
                .containsExactly(
                        "admin.json root:rollcall 600", "ca-key.pem root:rollcall 640", "master.key root:rollcall 640");
        sh("""
                sed -i 's/^host: .*/host: 127.0.0.1/' /etc/rollcall/gateway.yaml
                sed -i '/^[a-z-]*port: /s/[0-9]*$/0/' /etc/rollcall/gateway.yaml
                """);
        try (GatewayProcess gateway = startUnit(DevCerts.in(dir))) {
            sh("sed -i 's|https://localhost:8443|" + gateway.consoleUrl() + "|' /etc/rollcall/admin.json");
            assertThat(sh("rollcall namespace create alpha; rollcall join-token create alpha"))
                    .contains("rollcall1.");
            assertThat(sh("runuser -u rollcall -- rollcall-gateway backup /tmp/backup.zip 2>&1"))
                    .contains("Using the configuration in /etc/rollcall/gateway.yaml");
            gateway.shutDown();
        }
        assertThatAnEmptyDataDirectoryIsRefused();
    }

    @Test
    void anUpgrade_expectsAStore_onlyIfTheConfiguredDirectoryHasOne() throws Exception {
        // Without the script for the class-data archive, each run of postinst is quick.
        sh("""
                dpkg --unpack /tmp/rollcall.deb
                ln -sf /bin/true /usr/share/rollcall/lib/create-class-archive
                dpkg --configure rollcall
                mkdir '/srv/used disk' /srv/unused /etc/rollcall/relative
                touch '/srv/used disk/registry.db' /etc/rollcall/relative/registry.db /var/lib/rollcall/registry.db
                """);
        Map<String, Boolean> isExpected = Map.of(
                "data-dir: \"/var/lib/rollcall\"", true,
                "data-dir:  '/srv/used disk'  # the second disk", true,
                "data-dir: relative", true,
                "data-dir: /srv/unused", false,
                "# data-dir: /var/lib/rollcall", false);
        for (Map.Entry<String, Boolean> row : isExpected.entrySet()) {
            Files.writeString(host.path("/etc/rollcall/gateway.yaml"), row.getKey() + "\n");
            sh("DPKG_MAINTSCRIPT_PACKAGE=rollcall /var/lib/dpkg/info/rollcall.postinst configure 0.1");
            assertThat(Files.deleteIfExists(host.path(EXPECT_STORE)))
                    .as(row.getKey())
                    .isEqualTo(row.getValue());
        }
    }

    private void assertThatAnEmptyDataDirectoryIsRefused() throws Exception {
        assertThat(sh("""
                mount -t tmpfs -o mode=700,uid=rollcall tmpfs /var/lib/rollcall
                timeout 120 runuser -u rollcall -- %s 2>&1 || echo exit $?
                umount /var/lib/rollcall
                """.formatted(unitSetting("ExecStart"))))
                .contains("the configuration expects a store (" + EXPECT_STORE + ")")
                .endsWith("exit 1");
    }

    @Test
    void aChangeOfJava_replacesTheClassArchive_andAFailureToCreateItIsOnlyAWarning() throws Exception {
        sh("dpkg --unpack /tmp/rollcall.deb; echo 'JAVA_HOME=\"/usr/lib/jvm/new\"' >>/etc/default/rollcall-gateway");
        assertThat(sh("dpkg --force-confold --configure rollcall 2>&1"))
                .contains("JAVA_HOME is /usr/lib/jvm/new,", "will start more slowly");

        sh("""
                cd /tmp
                mkdir -p java/DEBIAN java/usr/lib/jvm
                ln -s "$(readlink -f /usr/bin/java | sed 's|/bin/java$||')" java/usr/lib/jvm/new
                printf 'Package: new-java\\nVersion: 1\\nArchitecture: all\\n' >java/DEBIAN/control
                dpkg-deb -Znone --build java
                touch /usr/share/rollcall/lib/classes-1.jsa
                dpkg -i java.deb
                """);

        assertThat(classArchive()).matches("/usr/share/rollcall/lib/classes-\\d{2,}\\.jsa");
    }

    @Test
    void onA32BitSystem_theInstallationDoesNotSuggestTheGateway() throws Exception {
        sh("""
                printf '#!/bin/sh\\necho 32\\n' >/usr/local/bin/getconf
                chmod +x /usr/local/bin/getconf
                """);

        assertThat(sh("dpkg -i /tmp/rollcall.deb 2>&1"))
                .contains("it needs 64 bits")
                .doesNotContain("rollcall-gateway init", "class-data archive");
        assertThat(sh("rollcall --version")).isEqualTo("rollcall " + Build.current());
    }

    @Test
    void withSystemd_theServiceIsRestartedOnlyIfRunning_andIsStoppedOnRemoval() throws Exception {
        // The maintainer scripts detect systemd by this directory. The substitute for systemctl records its arguments.
        sh("""
                mkdir -p /run/systemd/system
                printf '#!/bin/sh\\necho "$*" >>/tmp/systemctl.log\\n' >/usr/local/bin/systemctl
                chmod +x /usr/local/bin/systemctl
                """);

        sh("dpkg -i /tmp/rollcall.deb");
        assertThat(takeSystemctlCalls()).containsExactly("--system daemon-reload");
        assertThat(sh("find /etc/systemd -name 'rollcall*'")).isEmpty();

        sh("/bin/systemctl --root=/ enable rollcall-gateway rollcall-galera");
        upgrade();
        assertThat(takeSystemctlCalls())
                .containsExactly("--system daemon-reload", "try-restart rollcall-gateway.service");
        assertThat(host.path(ENABLED_UNIT)).isSymbolicLink();

        sh("dpkg --remove rollcall");
        assertThat(takeSystemctlCalls())
                .containsExactly(
                        "stop rollcall-gateway.service rollcall-backup.service rollcall-etcd.service rollcall-galera.service rollcall-mongodb.service",
                        "--system daemon-reload");

        assertThat(sh("dpkg --purge rollcall")).doesNotContain("Keeping");
        assertThat(sh("find /etc /var/lib /var/backups -name '*rollcall*'")).isEmpty();
        assertThat(sh("cat /var/lib/dpkg/statoverride")).doesNotContain("rollcall");
    }

    private void checkInstallation() throws Exception {
        String relation = RELEASE.equals(Distribution.VERSION) ? "le" : "lt";
        sh("dpkg --compare-versions $(dpkg-query -W -f '${Version}' rollcall) " + relation + " " + RELEASE);
        assertThat(sh("stat -c '%U:%G %a' /etc/rollcall /var/lib/rollcall /var/backups/rollcall"))
                .isEqualTo("root:rollcall 2750\nrollcall:rollcall 700\nrollcall:rollcall 750");
        assertThat(sh("dpkg --listfiles rollcall").lines())
                .contains(
                        "/usr/share/man/man1/rollcall-gateway.1.gz",
                        "/usr/share/bash-completion/completions/rollcall-gateway",
                        "/usr/share/doc/rollcall/copyright");
        // This command exits with 0 even if it reports a misspelled setting.
        assertThat(sh("systemd-analyze verify --man=no " + UNIT)).isEmpty();
        assertThat(sh("systemd-analyze verify --man=no /lib/systemd/system/rollcall-*"))
                .isEmpty();
        for (String program : List.of("rollcall", "rollcall-gateway")) {
            assertThat(host.run("nobody:nogroup", List.of(PATH), program, "--version"))
                    .contains(Distribution.VERSION);
        }
    }

    /** Copies certificates to /etc/rollcall and edits the configuration, as for an external PKI. */
    private DevCerts configure() throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-1"));
        for (String file : List.of(
                "gateway/cert.pem",
                "gateway/key.pem",
                "gateway/ca.pem",
                "gateway/peer/cert.pem",
                "gateway/peer/key.pem",
                "alpha/ca.pem",
                "alpha/jwks.json")) {
            Path copy = host.path("/etc/rollcall/" + file);
            Files.createDirectories(copy.getParent());
            Files.copy(certs.dir().resolve(file), copy);
        }
        Files.writeString(host.path("/etc/rollcall/gateway.yaml"), Files.readString(certs.configuration()) + """
                data-dir: /var/lib/rollcall
                port: 0
                console-port: 0
                node-timeout: 1d
                """);
        sh("chgrp -R rollcall /etc/rollcall/*; chmod -R g+rX /etc/rollcall/*");
        return certs;
    }

    /** Runs the installed unit's command line as the unit's user, with the variables of its environment file. */
    private GatewayProcess startUnit(DevCerts certs) throws Exception {
        List<String> environment = new ArrayList<>(List.of(PATH));
        Files.readAllLines(host.path(unitSetting("EnvironmentFile").replaceFirst("^-", ""))).stream()
                .filter(line -> line.matches("\\w+=.*"))
                .forEach(line -> environment.add(line.replace("\"", "")));
        String user = unitSetting("User") + ":" + unitSetting("Group");
        List<String> command = List.of(unitSetting("ExecStart").split(" "));
        return new GatewayProcess(host.start(user, environment, command), certs, host.path("/var/lib/rollcall"));
    }

    private String classArchive() throws Exception {
        return sh("ls -d /usr/share/rollcall/lib/classes-*");
    }

    private static String mappedFiles(GatewayProcess gateway) throws IOException {
        return Files.readString(Path.of("/proc/" + gateway.process().pid() + "/maps"));
    }

    private String unitSetting(String name) throws Exception {
        return sh("sed -n s/^" + name + "=//p " + UNIT);
    }

    /** Installs a copy of the package that has a higher version and a different configuration file. */
    private String upgrade() throws Exception {
        return sh("""
                cd /tmp
                dpkg-deb --raw-extract rollcall.deb next
                sed -i 's/^Version: .*/Version: %s.1/' next/DEBIAN/control
                echo '# A new comment' | tee -a next/etc/default/rollcall-gateway
                dpkg-deb -Znone --build next
                dpkg --force-confold --refuse-downgrade -i next.deb
                dpkg-query -W rollcall | grep -F %<s.1
                """.formatted(RELEASE));
    }

    /** Returns the arguments of each call of systemctl since the last call of this method. */
    private List<String> takeSystemctlCalls() throws Exception {
        return sh("cat /tmp/systemctl.log; rm /tmp/systemctl.log").lines().toList();
    }

    private String sh(String script) throws IOException, InterruptedException {
        return host.run("0:0", List.of(PATH), "sh", "-ec", script);
    }
}
