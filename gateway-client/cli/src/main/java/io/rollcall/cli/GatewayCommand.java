package io.rollcall.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that calls the gateway's node port with the credentials of a node, an operator or a reader. */
abstract class GatewayCommand implements Callable<Integer> {
    @Mixin
    GatewayOptions gateway = new GatewayOptions();

    @Mixin
    Output output = new Output();
}
