#!/usr/bin/env bash
# This script tests the signal mask of a process that JDK 17 starts with ProcessBuilder, as a supervisor starts a server.
#
# Expected: no signal is blocked, because none was blocked when the JVM started.
# Observed: SIGQUIT (the bit with the value 4) is blocked with each launch mechanism. The child therefore does not
# receive that signal unless it resets its mask. "env --default-signal" does that for an unmodified program.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages 'openjdk-17-jre-headless=17.0.19*'

cat >Start.java <<'JAVA'
public class Start {
    public static void main(String[] command) throws Exception {
        new ProcessBuilder(command).inheritIO().start().waitFor();
    }
}
JAVA
javac --release 17 Start.java

# blocked MECHANISM [WRAPPER]...
blocked() {
  env --default-signal root/usr/lib/jvm/java-17-*/bin/java "-Djdk.lang.Process.launchMechanism=$1" Start "${@:2}" \
    grep SigBlk /proc/self/status | cut -f 2
}

expect "POSIX_SPAWN: $(blocked POSIX_SPAWN)
FORK: $(blocked FORK)
VFORK: $(blocked VFORK)
through env: $(blocked POSIX_SPAWN env --default-signal)" <<'END'
POSIX_SPAWN: 0000000000000004
FORK: 0000000000000004
VFORK: 0000000000000004
through env: 0000000000000000
END
