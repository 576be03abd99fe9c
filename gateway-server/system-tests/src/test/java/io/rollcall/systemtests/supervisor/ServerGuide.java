package io.rollcall.systemtests.supervisor;

import io.rollcall.systemtests.harness.GuideText;

/** Reads the commands in a server's guide, and runs them on a {@link Machine}, which has no systemd and no users. */
record ServerGuide(StockServer server) {
    /** A user namespace takes the place of the server's user, and no terminal can confirm a command. */
    private static final String PRELUDE = """
            unset ${!ETCDCTL_*}
            user=unused volume=$VOLUME recipe=$RECIPE PATH=$0/bin:$PATH HOME=$1
            runuser() {
              [[ $* != *" volume re"* ]] || set -- "$@" --yes
              unshare --map-user=nobody --map-group=nogroup "${@:4}"
            }
            cd
            """;

    String block(String heading, int index) {
        return GuideText.block(server.label() + ".md", heading, index);
    }

    /** Returns the definition of the shell function for administrative commands. Galera needs none. */
    String adminFunction() {
        return server == StockServer.GALERA
                ? ""
                : block("Administer the cluster", 0).replaceFirst("(?s)\n}\n.*", "\n}\n");
    }

    /** Creates the application's account and the directory shop-tls in the machine's home, and runs the first query. */
    String connectApplication(Machine machine) throws InterruptedException {
        String heading = "Connect an application";
        return run(machine, block(heading, 0).replace("/tmp/", "") + block(heading, 1));
    }

    /** Runs commands from any guide in the machine's home. They must succeed. */
    String run(Machine machine, String commands) throws InterruptedException {
        String script = (adminFunction() + commands)
                .replace("/var/lib/rollcall-" + server.label(), machine.volume.toString())
                .replace("MEMBER", machine.address())
                .replaceAll("mariadb (-e|<<<)", "mariadb --user nobody $1")
                .replace("--user mysql", "--user nobody");
        String installation = StockServer.installation().toString();
        return String.join("\n", machine.call("bash", "-euc", PRELUDE + script, installation, machine.home.toString()));
    }
}
