package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.systemtests.harness.Script.Result;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the installed programs as two ordinary users of one group, with umask 002. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TwoUsersIT {
    private static final String FUNCTIONS = """
            umask 002
            enroll() { rollcall enroll --timeout 60s --credentials "$1"; }
            py() { "$PYTHON" -c "import rollcall, os; token = os.environ['ROLLCALL_JOIN_TOKEN']; $1"; }
            py_enroll() { py "rollcall.enroll(token, '$1')"; }
            py_default() { py "from rollcall._internal.enrollment import environment; environment.credentials(60, node_id=$1)"; }
            register() { timeout 15 rollcall register --node-id "$1" --address 127.0.0.1:1; }
            dev() { timeout 60 rollcall-gateway serve --port 0 --console-port 0 --dev="$1"; }
            start_and_stop() {
              timeout 60 rollcall-gateway serve --port 0 --console-port 0 --dev="$1" > log 2>&1 &
              until grep -q ready: log; do sleep 1; kill -0 $! || { cat log; return 1; }; done
              kill $!; wait
            }
            share() { chmod -R g+rwX "$@"; }
            """;

    private Path dir;
    private EnrollingGateway admin;
    private String environment;
    private int rows;

    @BeforeAll
    void install(@TempDir Path temporary, @TempDir Path gateway) throws Exception {
        Tool.requireRoot("running programs as other users");
        dir = temporary;
        admin = EnrollingGateway.start(GatewayBuilder.in(gateway).options(AdminCli.TOKEN_OPTION));
        BackupCommands.run(
                0, Stream.of("backup", "--data-dir=" + admin.gateway().dataDir(), dir + "/backup.zip"));
        ShellCommand.lines(
                dir,
                "mkdir app; tar -xzf $1 -C app --strip-components 1 --no-same-owner; cp $2 admin.json",
                Distribution.archive(),
                AdminCli.at(admin.gateway()).adminFile());
        environment = "PATH=%1$s/app/bin:/usr/bin:/bin PYTHON=%2$s ROLLCALL_ADMIN=%1$s/admin.json JAVA_HOME=%3$s"
                .formatted(dir, PythonClient.install(dir), System.getProperty("java.home"));
        ShellCommand.lines(dir, "chmod -R a+rX .");
    }

    @AfterAll
    void stop() {
        if (admin != null) {
            admin.close();
        }
    }

    /** Both users start in a directory that their group can write to, which is also their home. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mkdir node                                                | enroll node
            mkdir node                                                | py_enroll node
            enroll node; share node                                   | rollcall node list --credentials node
            enroll node; share node                                   | py_enroll node
            enroll node; chmod -R g+rX,g-w node                       | py_enroll node
            py_default 7; share .rollcall; chmod g+s .rollcall/*/*/*  | py_default 7
            py_default 7; share .rollcall; chmod g+s .rollcall/*/*/*  | register 7
            mkdir dev                                                 | dev dev
            echo known-password > mine/admin.password                 | dev mine
            ln -s ../real mine/gateway                                | mkdir mine/.issuer; dev mine
            mkdir config                                              | rollcall-gateway init --dns-name a --dir config
            mkdir data                                                | rollcall-gateway restore --data-dir data ../backup.zip
            ln -s ../real/file mine/registry.db                       | rollcall-gateway restore --data-dir mine ../backup.zip
            mkdir backups                                             | rollcall-gateway backup --data-dir mine backups/new.zip
            mkdir tokens                                              | rollcall api-token create a --all-namespaces --output tokens/a.json
            mkdir volume                                              | rollcall run --credentials node --volume volume --address 127.0.0.1:1 --check true -- true
            """)
    void aDirectoryThatAnotherUserHasPrepared_isRefused(String preparation, String command) throws Exception {
        Result result = run(preparation, command);

        assertThat(result.output()).contains("belongs to user 61002");
        assertThat(dir.resolve("row-" + rows + "/real")).isEmptyDirectory();
        assertThat(result.exit()).isNotZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mkdir project                                  | enroll project/clone/node && py_enroll project/clone/other
            true                                           | enroll volume-of-root && py_enroll volume-of-root
            mkdir -m 2775 node; enroll node                | enroll node && py_enroll node
            enroll node; chmod -R g+rX,g-w node            | rollcall node list --credentials node
            true                                           | py_default 7 && test -z "$(find .rollcall -maxdepth 3 -perm /077)"
            true                                           | register 7; test -d .rollcall && test -z "$(find .rollcall -maxdepth 3 -perm /077)"
            mkdir project                                  | start_and_stop project/dev && test -z "$(find project/dev -perm /022)"
            """)
    void ownAndSharedDirectories_work(String preparation, String command) throws Exception {
        Result result = run(preparation, command);

        assertThat(result.exit()).as(result.output()).isZero();
    }

    private Result run(String preparation, String command) throws Exception {
        String home = "row-" + ++rows;
        ShellCommand.lines(
                dir,
                "umask 002; mkdir -p $1/{mine,real}; chown -R 61001:61000 $1; mkdir -m 777 $1/volume-of-root",
                home);
        String token = admin.token(admin.newNamespace(), 10).format();
        Result prepared = runAs(61002, home, token, "set -e; " + preparation);
        assertThat(prepared.exit()).as(prepared.output()).isZero();
        return runAs(61001, home, token, command);
    }

    private Result runAs(int user, String home, String token, String script) throws Exception {
        return ShellCommand.run(
                dir.resolve(home),
                "setpriv --reuid=$1 --regid=61000 --clear-groups env -i $2 HOME=$PWD ROLLCALL_JOIN_TOKEN=$3 bash -c \"$4\"",
                user,
                environment,
                token,
                FUNCTIONS + script);
    }
}
