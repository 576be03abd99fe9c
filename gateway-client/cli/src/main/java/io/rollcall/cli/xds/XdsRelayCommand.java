package io.rollcall.cli.xds;

import io.rollcall.cli.connection.GatewayCommand;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.client.GatewayClient;
import io.rollcall.process.StopSignal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;

/** Runs a proxy for local xDS clients that cannot present a certificate or a token. */
@Command(
        name = "relay",
        description = {
            "Proxies xDS between local clients and the gateway until interrupted.",
            "Clients connect in plaintext. The relay authenticates with the certificate and token in --credentials,"
                    + " and reloads them when they change.",
            "Run 'rollcall xds bootstrap' to generate the clients' bootstrap file."
        },
        footer = "  rollcall xds relay --credentials alpha/node-1 --socket xds.sock")
final class XdsRelayCommand extends GatewayCommand implements AdsRelay.Listener {

    @ArgGroup(multiplicity = "1")
    private RelayAddress address = new RelayAddress();

    /**
     * The description of the most recent stream failure, or an empty string if the gateway has responded since that
     * failure. During an outage, every client's stream fails. To avoid repetition, the command prints a failure only if
     * its description differs from this value.
     */
    private final AtomicReference<String> lastFailure = new AtomicReference<>("");

    @Override
    public Integer call() throws Exception {
        return StopSignal.run(this::run);
    }

    private int run() throws InterruptedException {
        CountDownLatch shutdown = new CountDownLatch(1);
        output.onWriteError(shutdown::countDown);
        try (GatewayClient client = gateway.open();
                AdsRelay relay = listen(client)) {
            String listenAddress = address.port == null ? address.uri() : RelayAddress.LOOPBACK + ":" + relay.port();
            output.event("listening", "xDS relay listening on " + listenAddress + "; press Ctrl-C to stop");
            shutdown.await();
        }
        return ExitCode.OK;
    }

    private AdsRelay listen(GatewayClient client) {
        Path socket = address.socket;
        Integer port = address.port;
        try {
            return socket != null
                    ? AdsRelay.atSocket(socket, client.channel(), this)
                    : AdsRelay.atPort(port == null ? 0 : port, client.channel(), this);
        } catch (IOException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IllegalStateException("cannot listen on " + address.uri() + ": " + cause.getMessage(), e);
        }
    }

    @Override
    public void onResponse() {
        if (!lastFailure.getAndSet("").isEmpty()) {
            output.event("recovered", "reconnected to the gateway");
        }
    }

    @Override
    public void onFailure(String reason) {
        if (!reason.equals(lastFailure.getAndSet(reason))) {
            output.event("outage", "xDS stream failed (clients keep their last known endpoints): " + reason);
        }
    }
}
