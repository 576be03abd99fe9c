package io.rollcall.cli.connection;

import io.rollcall.cli.option.TimeoutOption;
import io.rollcall.cli.output.Output;
import io.rollcall.client.internal.enrollment.DefaultDirectories;
import io.rollcall.process.StopSignal;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that calls the gateway's node port with the credentials of a node, an operator or a reader. */
public abstract class GatewayCommand implements Callable<Integer> {
    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Mixin
    protected GatewayOptions gateway = new GatewayOptions(timeout);

    @Mixin
    protected Output output = new Output();

    /**
     * Runs a node until it ends or the process is signaled, and then deletes its temporary credentials. No shutdown
     * hook can do that, because {@link StopSignal} halts the JVM.
     */
    protected static int runNode(Callable<Integer> node, Duration stopTime) throws Exception {
        Callable<Integer> withCleanup = () -> {
            try {
                return node.call();
            } finally {
                DefaultDirectories.deleteTemporary();
            }
        };
        return StopSignal.run(withCleanup, stopTime);
    }
}
