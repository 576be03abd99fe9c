package io.rollcall.demo;

import io.rollcall.demo.GatewayLauncher.Gateway;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** One gateway, which starts again on the same ports some time after it was killed. */
final class SingleGateway implements Gateways {
    private static final int OUTAGE_SECONDS = 20;

    private final GatewayLauncher launcher;
    private Gateway gateway;

    SingleGateway(GatewayLauncher launcher) throws IOException, InterruptedException {
        this.launcher = launcher;
        Demo.say("starting the gateway");
        gateway = launcher.start("", List.of());
        IO.println(gateway.instructions());
        IO.println("To see that running clusters do not need the gateway, run: kill -9 "
                + gateway.process().pid());
        IO.println("The demo starts it again after " + OUTAGE_SECONDS + " s.\n");
    }

    @Override
    public List<String> targets() {
        return List.of(gateway.target());
    }

    @Override
    public int supervise() throws IOException, InterruptedException {
        while (true) {
            gateway.process().waitFor();
            Demo.say("the gateway has stopped, but both clusters keep running: watch their counts. It restarts in "
                    + OUTAGE_SECONDS + " s.");
            Thread.sleep(Duration.ofSeconds(OUTAGE_SECONDS));
            Demo.say("starting the gateway again");
            gateway = launcher.start(
                    "", List.of("--port=" + portOf(gateway.target()), "--console-port=" + portOf(gateway.console())));
            Demo.say("the gateway is back. To stop it again, run: kill -9 "
                    + gateway.process().pid());
        }
    }

    private static String portOf(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }
}
