package io.rollcall.cli.doctor;

import io.rollcall.cli.connection.GatewayCommand;
import io.rollcall.cli.doctor.Diagnostics.Finding;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentState;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "doctor",
        description = {
            "Diagnoses why a node cannot connect.",
            "Checks the credential files, enrollment, expiry dates, DNS, connectivity, TLS, clock skew, stale state and"
                    + " permissions. Then connects to up to " + PeerCheck.MAX_PEERS + " other nodes, and warns about"
                    + " those that it cannot reach. Exits with 6 if a check fails, but not for a warning."
        },
        footer = "  rollcall doctor --target HOST:8090 --credentials alpha/node-1")
public final class DoctorCommand extends GatewayCommand {

    @Option(
            names = "--register",
            description =
                    "Also tests registration by registering the node and then removing it. If the node is running,"
                            + " the check fails and the node is not registered.")
    private boolean shouldRegister;

    private boolean hasCheckedPeers;

    @Override
    public Integer call() {
        Optional<Enrollment> enrollment;
        try {
            enrollment = gateway.enrollment();
        } catch (CredentialsException e) {
            print("", Finding.failure("enrollment", String.valueOf(e.getMessage())));
            return ExitCode.CHECK_FAILED;
        }
        boolean isOk = enrollment.map(this::diagnose).orElse(true);
        for (String target : gateway.targets()) {
            isOk &= diagnose(target, enrollment.isPresent());
        }
        return isOk ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private boolean diagnose(Enrollment enrollment) {
        EnrollmentState state = enrollment.state().orElseThrow();
        String addresses = String.join(",", state.enrollAddresses());
        return print(addresses, Diagnostics.schedule(state, enrollment.isWritable(), Instant.now()))
                && print(addresses, Diagnostics.renewal(enrollment));
    }

    private boolean diagnose(String target, boolean isEnrolled) {
        Diagnostics diagnostics;
        try {
            diagnostics = new Diagnostics(target, gateway.files(), gateway.open(List.of(target)));
        } catch (CredentialsException e) {
            return print(target, Finding.failure("files", String.valueOf(e.getMessage())));
        }
        try (diagnostics) {
            for (Supplier<Finding> step : diagnostics.steps(shouldRegister, isEnrolled)) {
                if (!print(target, step.get())) {
                    return false; // Each step depends on the steps before it.
                }
            }
            // All gateways list the same nodes, so check the connections to those nodes only once.
            return hasCheckedPeers || checkPeers(target, diagnostics);
        }
    }

    private boolean checkPeers(String target, Diagnostics diagnostics) {
        List<Finding> findings = diagnostics.peers();
        findings.forEach(finding -> print(target, finding));
        hasCheckedPeers = findings.stream().allMatch(Finding::isOk);
        return hasCheckedPeers;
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
