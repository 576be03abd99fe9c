package io.rollcall.systemtests.supervisor;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.SystemdContainer;
import java.io.IOException;
import java.util.Map;

/** Runs real systemd in a container on a {@link Machine}'s network, and sets up a recipe's unit as the guide does. */
final class SystemdHost extends SystemdContainer {
    private final Machine machine;
    private final StockServer server;

    /** Scripts get the variables {@code UNIT} and {@code HOST}. */
    SystemdHost(Machine machine, StockServer server) throws Exception {
        super(
                machine.home,
                machine.host().exec(),
                Map.of("UNIT", "rollcall-" + server.label(), "HOST", machine.address(), "PATH", searchPath(server)));
        this.machine = machine;
        this.server = server;
    }

    void installArchive() throws Exception {
        sh("""
                mkdir -p /opt/rollcall
                cp -R '%s' /opt/rollcall/current
                cp /opt/rollcall/current/share/recipes/$UNIT.service /etc/systemd/system/
                """.formatted(StockServer.installation()));
    }

    /** Does what the server's package would do: it creates the user, and puts the programs into the service's path. */
    void installServer() throws Exception {
        sh("""
                id %1$s 2>/dev/null || useradd --system %1$s
                # The checkout, which holds the server's programs, may be in a private home directory.
                mkdir -p /opt/tools /etc/systemd/system.conf.d
                echo '%2$s /opt/tools none bind,nofail,x-systemd.before=sysinit.target' >/etc/fstab
                printf '[Manager]\\nDefaultEnvironment=PATH=%3$s\\n' >/etc/systemd/system.conf.d/path.conf
                systemctl daemon-reload
                systemctl start opt-tools.mount
                """.formatted(server == StockServer.GALERA ? "mysql" : server.label(), Tool.UNPACKED, searchPath(server)));
    }

    /** Installs the server, creates the volume, and enables the unit. */
    void configure(String options) throws Exception {
        installServer();
        sh("""
                user=$(systemctl show -P User $UNIT)
                install -d -o $user -g $user -m 700 /var/lib/$UNIT
                cat >/etc/default/$UNIT <<END
                ROLLCALL_JOIN_TOKEN=%s
                OPTIONS="%s"
                END
                systemctl enable $UNIT
                """.formatted(machine.environment.get("ROLLCALL_JOIN_TOKEN"), options));
    }

    private static String searchPath(StockServer server) {
        return server.searchPath().replace(Tool.UNPACKED.toString(), "/opt/tools");
    }

    String property(String name) throws IOException, InterruptedException {
        return sh("systemctl show -P " + name + " $UNIT");
    }
}
