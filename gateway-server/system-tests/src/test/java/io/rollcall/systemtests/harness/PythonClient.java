package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Installs the Python client of this checkout, with the commands of its README. */
public final class PythonClient {
    private PythonClient() {}

    /** Returns the interpreter of a new virtual environment in the directory. Skips the test if a tool is missing. */
    public static Path install(Path dir) throws IOException, InterruptedException {
        assumeTrue(
                bash("/usr/bin/python3 -c 'import cryptography, ensurepip, google.protobuf, grpc, setuptools, wheel'")
                        == 0,
                Tool.missing(
                        "a Python package",
                        "python3-cryptography python3-grpcio python3-protobuf python3-setuptools python3-venv"
                                + " python3-wheel"));
        assertThat(bash("source '%s' && install_python_client '%s'"
                        .formatted(Checkout.path("scripts/lib.sh"), dir.resolve("client"))))
                .isZero();
        return dir.resolve("client/V/bin/python");
    }

    private static int bash(String command) throws IOException, InterruptedException {
        try (ChildProcess process = ChildProcess.command(List.of("bash", "-c", command), Map.of())) {
            return process.exitCode();
        }
    }
}
