package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.GuideText;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Runs the commands in the guide's section "Disasters". {@link Machine} takes the place of systemd. */
record DisasterGuide(StockServer server) {
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");
    private static final String FORM_AGAIN = "Form the cluster again";
    private static final String RESTORE = "Restore a database backup";

    /** The volumes belong to root, and no terminal can confirm a command. */
    private static final String PRELUDE = """
            user=root volume=$VOLUME PATH=$0/bin:$PATH
            runuser() { [[ $5 != volume ]] || set -- "$@" --yes; command runuser "$@"; }
            """;

    void stop(List<Machine> machines) throws Exception {
        for (Machine machine : machines) {
            run(machine, block(FORM_AGAIN, 0));
        }
    }

    void recover(Machine machine) throws Exception {
        run(machine, block(FORM_AGAIN, 1));
        awaitReady(machine);
    }

    void rejoin(List<Machine> machines) throws Exception {
        for (Machine machine : machines) {
            run(machine, block(FORM_AGAIN, 2));
        }
    }

    void restore(Machine machine, Path backup) throws Exception {
        run(machine, block(RESTORE, 0) + block(RESTORE, 1).replace("BACKUP", backup.toString()));
    }

    void adopt(Machine machine) throws Exception {
        run(machine, block("Adopt a stopped cluster", 0).replace("JOIN-TOKEN", "$ROLLCALL_JOIN_TOKEN"));
        awaitReady(machine);
    }

    void drill(Machine spare) throws Exception {
        run(spare, block("Run a restore drill", 0));
        adopt(spare);
    }

    static void awaitReady(Machine machine) {
        assertThat(becomesReady(machine))
                .as("node %d is ready: %s", machine.id, machine.log())
                .isTrue();
    }

    /** Waits until the node is either ready or refused. */
    static boolean becomesReady(Machine machine) {
        String passed = "rollcall: the check passed";
        eventually("the start of node " + machine.id, () -> assertThat(
                        machine.isRefused() || machine.log().contains(passed))
                .isTrue());
        return machine.log().contains(passed);
    }

    static String block(String heading, int index) {
        return CODE_BLOCK
                .matcher(GuideText.section("servers.md", heading))
                .results()
                .toList()
                .get(index)
                .group(1);
    }

    private void run(Machine machine, String block) throws Exception {
        for (String line : block.lines().toList()) {
            if (line.equals("systemctl start $service")) {
                machine.start();
            } else if (line.equals("systemctl stop $service")) {
                machine.terminate();
                machine.awaitExit();
            } else if (!line.contains("#") || line.endsWith("# " + server.label())) {
                machine.call(
                        "bash",
                        "-euc",
                        PRELUDE + line,
                        StockServer.installation().toString());
            }
        }
    }
}
