package io.rollcall.server.app.command;

import io.rollcall.server.app.Gateway;
import java.io.IOException;
import java.util.logging.Level;
import java.util.logging.Logger;

/** A gateway that logs a warning while it starts, through java.util.logging as gRPC does. */
public final class GrpcWarningGateway {
    public static final String LOGGER = "io.grpc.Example";

    private GrpcWarningGateway() {}

    public static void main(String[] arguments) {
        Main.launch(
                config -> {
                    Logger.getLogger(LOGGER).log(Level.WARNING, "a warning", new IOException("first\nsecond"));
                    return Gateway.start(config);
                },
                arguments);
    }
}
