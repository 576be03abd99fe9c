package io.rollcall.systemtests.supervisor;

import static io.rollcall.systemtests.supervisor.ServerCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.GuideText;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the commands in the runbook. {@link Machine} takes the place of systemd. */
record DisasterGuide(StockServer server) {
    static final String FORM_AGAIN = "Form the cluster again";
    private static final String RESTORE = "Restore a database backup";

    String variables() {
        return ownLines(block("Prepare the shell", 0)) + block("Prepare the shell", 1);
    }

    long[] position(Machine machine) throws InterruptedException {
        String output = new ServerGuide(server).run(machine, block(FORM_AGAIN, 1));
        return Stream.of(output.split("\\.")).mapToLong(Long::parseLong).toArray();
    }

    void stop(List<Machine> machines) throws Exception {
        for (Machine machine : machines) {
            run(machine, block(FORM_AGAIN, 0));
        }
    }

    void recover(Machine machine) throws Exception {
        run(machine, block(FORM_AGAIN, 2));
        awaitReady(machine);
    }

    void rejoin(List<Machine> machines) throws Exception {
        for (Machine machine : machines) {
            run(machine, block("Rejoin a member", 0));
        }
    }

    void restore(Machine machine, Path backup) throws Exception {
        run(machine, restoreCommands(backup.toString()));
    }

    String restoreCommands(String backup) {
        return block(RESTORE, 0) + ownLines(block(RESTORE, 1)).replace("BACKUP", backup);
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
        eventually(
                "the start of node " + machine.id,
                () -> assertThat(machine.isRefused() || machine.log().contains(passed))
                        .isTrue());
        return machine.log().contains(passed);
    }

    static String block(String heading, int index) {
        return GuideText.block("disasters.md", heading, index);
    }

    /** Selects the lines whose comment names this server. */
    private String ownLines(String block) {
        return block.lines()
                .filter(line -> line.endsWith("# " + server.label()))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private void run(Machine machine, String block) throws Exception {
        for (String line : block.lines().toList()) {
            if (line.matches("systemctl (start|enable --now) \\$service")) {
                machine.start();
            } else if (line.equals("systemctl stop $service")) {
                machine.terminate();
                machine.awaitExit();
            } else {
                new ServerGuide(server).run(machine, line);
            }
        }
    }
}
