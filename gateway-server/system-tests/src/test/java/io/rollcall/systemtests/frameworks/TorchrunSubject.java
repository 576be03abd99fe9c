package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A job that needs both of its agents. The agent of rank 0 is cut off or paused. */
final class TorchrunSubject extends FaultSubject {
    private final TorchrunJob job;
    private String world;

    TorchrunSubject(ManagedNamespace namespace, Path python) throws IOException {
        super(namespace);
        job = new TorchrunJob(namespace, "2", python);
    }

    @Override
    void start() throws IOException {
        for (int id = 1; id <= 2; id++) {
            processes.put(id, job.startAgent(id, newRelay(id), List.of()));
        }
        job.awaitTraining(1, 2);
        world = job.latestStep(1).world();
    }

    @Override
    void awaitProgress() throws IOException {
        job.awaitTraining(1, 2);
        assertThat(job.latestStep(1).world())
                .as("the workers were never restarted")
                .isEqualTo(world);
    }

    @Override
    void assertAgreement() throws IOException {
        job.assertGatewayShows(1, 2);
    }

    @Override
    public void close() throws IOException {
        job.close();
        super.close();
    }
}
