package io.rollcall.cli;

import io.rollcall.cli.Diagnostics.Finding;
import io.rollcall.client.CredentialsException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "doctor",
        mixinStandardHelpOptions = true,
        description = {
            "Diagnoses why a node cannot connect.",
            "Checks the credential files, expiry dates, DNS, connectivity, TLS, clock skew, stale state and"
                    + " permissions. Exits with 6 if a check fails, but not for a warning."
        },
        footerHeading = Main.EXAMPLES,
        footer = "  rollcall doctor --target HOST:8090 --credentials alpha/node-1")
final class DoctorCommand implements Callable<Integer> {
    @Mixin
    private GatewayOptions gateway = new GatewayOptions();

    @Mixin
    private Output output = new Output();

    @Option(
            names = "--register",
            description =
                    "Also tests registration by registering the node and then removing it. If the node is running or"
                            + " the cluster is not bootstrapped, the check fails and the node is not registered.")
    private boolean shouldRegister;

    @Override
    public Integer call() {
        boolean isOk = true;
        for (String target : gateway.targets()) {
            isOk &= diagnose(target);
        }
        return isOk ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private boolean diagnose(String target) {
        Diagnostics diagnostics;
        try {
            diagnostics = new Diagnostics(target, gateway.files(), gateway.timeout(), gateway.open(List.of(target)));
        } catch (CredentialsException e) {
            return print(target, Finding.failure("files", String.valueOf(e.getMessage())));
        }
        try (diagnostics) {
            for (Diagnostics.Step step : diagnostics.steps(shouldRegister)) {
                if (!print(target, step.check())) {
                    return false; // Each step depends on the steps before it.
                }
            }
            return true;
        }
    }

    private boolean print(String target, Finding finding) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("target", target);
        json.put("step", finding.step());
        json.put("ok", finding.isOk());
        json.put("warning", finding.isWarning());
        json.put("message", finding.message());
        String label = finding.isWarning() ? "WARN  " : finding.isOk() ? "ok    " : "FAIL  ";
        output.print(json, label + finding.step() + ": " + finding.message());
        return finding.isOk();
    }
}
