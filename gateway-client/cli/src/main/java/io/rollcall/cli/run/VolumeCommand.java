package io.rollcall.cli.run;

import io.rollcall.cli.connection.GatewayCommand;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.Confirmation;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Json;
import io.rollcall.cli.output.Output;
import io.rollcall.cli.supervisor.ClusterCa;
import io.rollcall.cli.supervisor.Volume;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.file.FileErrors;
import io.rollcall.file.OwnerGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "volume",
        description = {
            "Connects applications to a supervised cluster, or recovers it.",
            "Run these commands on a member's machine, as the user of its service. To recover or rejoin, stop the service first."
        },
        subcommands = {VolumeCommand.ClientFiles.class, VolumeCommand.Recover.class, VolumeCommand.Rejoin.class},
        footer = "  rollcall volume recover /var/lib/rollcall-etcd")
public final class VolumeCommand {
    private static final String DIRECTORY = "The directory that 'rollcall run' receives as --volume.";

    private VolumeCommand() {}

    static int reportingFailure(Output output, Callable<Integer> command) throws Exception {
        try {
            return command.call();
        } catch (IOException | UncheckedIOException e) {
            output.error("cannot use the volume: " + FileErrors.describe(e), ExitCode.WRITE_FAILED, "write_failed");
            return ExitCode.WRITE_FAILED;
        }
    }

    private static Volume open(Path directory) throws IOException {
        // Check that the directory exists before opening it as a Volume. Volume's error would advise the user to create
        // the directory, which is misleading if the path is merely mistyped.
        directory.getFileSystem().provider().checkAccess(directory);
        return new Volume(directory);
    }

    @Command(
            name = "client-files",
            description = {
                "Writes the TLS files with which an application connects to the cluster.",
                "These are ca.pem and, for etcd, cert.pem and key.pem. Galera and MongoDB use passwords. The member may be running, and the gateway is not needed."
            },
            footer = "  rollcall volume client-files /var/lib/rollcall-etcd shop-tls --user shop")
    static final class ClientFiles implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "DIR", description = DIRECTORY)
        private Path directory = Path.of("");

        @Parameters(index = "1", paramLabel = "OUTPUT", description = "The directory to create.")
        private Path target = Path.of("");

        @Option(
                names = "--user",
                paramLabel = "NAME",
                description =
                        "The certificate's common name, which is the etcd user. Omit it for a client that signs in with a password, as clients of etcd's HTTP API must.")
        private Optional<String> user = Optional.empty();

        @Mixin
        private Output output = new Output();

        @Override
        public Integer call() throws Exception {
            Volume.checkOwner(directory);
            OwnerGuard.check(target);
            return reportingFailure(output, () -> {
                List<String> files = new ClusterCa(directory).writeClientFiles(target, user);
                output.print(Map.of("files", files), "wrote " + String.join(", ", files) + " to " + target);
                return ExitCode.OK;
            });
        }
    }

    @Command(
            name = "recover",
            description = {
                "Forms the cluster again from this volume's data.",
                "Use it after a lost majority or a mistaken reset, for a restored backup, or to adopt a stopped cluster."
                        + " Stop all members first, and choose the one with the latest data, because all other writes are"
                        + " lost. Then start its service, and rejoin the others. Requires the gateway and the node's"
                        + " credentials, by default DIR/credentials, and is refused while a member is ready."
                        + " If the namespace has a cluster, the node's ID must have been a member."
                        + " If Galera has lost a majority, replace the lost members instead."
                        + " A volume that has lost rollcall-ca.pem gets a new CA, so applications need new files."
            },
            footer = "  rollcall volume recover /var/lib/rollcall-etcd")
    static final class Recover extends GatewayCommand {
        private static final List<String> CONSEQUENCES = List.of(
                "Writes that are not in this volume's data are lost, even if they were acknowledged.",
                "All other servers of this cluster must be stopped, including those that cannot reach the gateway. Otherwise, two clusters can accept writes.",
                "The other members are refused until you run 'rollcall volume rejoin' on each of them.");

        @Parameters(paramLabel = "DIR", description = DIRECTORY)
        private Path directory = Path.of("");

        @Option(names = "--epoch", paramLabel = "N", description = "Epoch whose cluster ends. Default: the volume's.")
        private long endedEpoch;

        @Option(
                names = "--adopt",
                description =
                        "Creates no CA, so that a cluster that was formed without Rollcall keeps its TLS settings.")
        private boolean isAdoption;

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() throws Exception {
            return reportingFailure(output, this::recover);
        }

        private int recover() throws IOException {
            Optional.of(directory.resolve("credentials"))
                    .filter(Files::exists)
                    .ifPresent(gateway::setDefaultCredentials);
            try (Volume volume = open(directory);
                    GatewayClient client = gateway.open()) {
                confirmation.require(
                        output,
                        "Are all other servers of " + client.namespace() + " stopped, and is this the data to keep?",
                        CONSEQUENCES);
                long epoch = volume.recover(client, endedEpoch, isAdoption);
                output.print(
                        Map.of("epoch", epoch),
                        "epoch " + epoch + " started; start this member's service, and then rejoin the others");
                return ExitCode.OK;
            } catch (GatewayException e) {
                if (!e.hasReason("EPOCH_MISMATCH")) {
                    throw e;
                }
                throw new AdminException(
                        ExitCode.REFUSED,
                        "EPOCH_MISMATCH",
                        e.getMessage() + ". If another member was"
                                + " recovered, start that one. To end that cluster and give up its writes, pass its number with --epoch");
            }
        }
    }

    @Command(
            name = "rejoin",
            description = {
                "Moves this volume's data aside, so that the member joins as an empty one.",
                "The data is kept in DIR/data.abandoned-N, and the node keeps its ID and its credentials."
            },
            footer = "  rollcall volume rejoin /var/lib/rollcall-etcd")
    static final class Rejoin implements Callable<Integer> {
        private static final List<String> CONSEQUENCES = List.of(
                "The cluster loses the writes that only this member has. If its data is only not mounted, mount it instead, because the old data must never be used after a rejoin.",
                "Check that another member is ready. If none is ready after a reset, this node would create an empty cluster.");

        @Parameters(paramLabel = "DIR", description = DIRECTORY)
        private Path directory = Path.of("");

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Mixin
        private Output output = new Output();

        @Override
        public Integer call() throws Exception {
            return reportingFailure(output, this::rejoin);
        }

        private int rejoin() throws IOException {
            try (Volume volume = open(directory)) {
                confirmation.require(output, "Give up the data in " + directory + "?", CONSEQUENCES);
                Optional<String> moved = volume.rejoin().map(Path::toString);
                output.print(
                        Json.object().put("moved_to", moved.orElse(null)),
                        moved.map(target -> "moved the data to " + target).orElse("the volume has no data")
                                + "; start the service");
                return ExitCode.OK;
            }
        }
    }
}
