# shellcheck shell=sh
# The part that the launchers in bin/ and create-class-archive have in common. Set $home to the root of the installation
# before you source this file. A launcher then calls run_server or run_tool. The checkout's launchers use only the
# class-data archives.
# shellcheck disable=SC2154

min_java=25
runtime='' archive='' cache_option='' marker_option='' bin_option=''
# shellcheck source=gateway-server/distribution/archive/lib/class-archives.sh
. "$home/lib/class-archives.sh"

fail() {
  printf '%s: %s\n' "${0##*/}" "$*" >&2
  exit 1
}

# Sets $java to the path of the JVM's executable.
find_java() {
  if [ -n "${JAVA_HOME:-}" ]; then
    java=$JAVA_HOME/bin/java
    [ -x "$java" ] || fail "JAVA_HOME is $JAVA_HOME, which has no bin/java. Set it to Java $min_java or later, or unset it."
  else
    java=$(command -v java) || fail "Java was not found. Install Java $min_java or later, and add it to PATH or set JAVA_HOME."
  fi
}

# Prints a description of $java, including its version and build. Reading the runtime's "release" file avoids starting a JVM.
# A wrapper, such as /usr/bin/java on macOS, has no such file, and older versions of macOS have no "readlink -f".
describe_java() {
  release=$(readlink -f "$java" 2>/dev/null) || release=$java
  release=${release%/*}/../release
  if [ -r "$release" ]; then cat "$release"; else "$java" -version 2>&1 | sed '/Picked up /d'; fi
}

# Sets $java, its description $runtime, and its $version, such as 25.0.3 or 1.8.0_402. Selects a locale in which that
# JVM can open any file. Exits if Java is missing or too old.
prepare_java() {
  find_java
  runtime=$(describe_java)
  version=$(printf '%s\n' "$runtime" |
    sed -n -e 's/^JAVA_VERSION="\([^"]*\)".*/\1/p' -e 's/^[a-z]* version "\([^"]*\)".*/\1/p')
  major=${version%%[!0-9]*}
  [ "${major:-$min_java}" -ge "$min_java" ] ||
    fail "$java is Java $version. Install Java $min_java or later, and add it to PATH or set JAVA_HOME."

  # In the C locale, a JVM cannot open a file whose path has non-ASCII characters. The JVM also falls back to that
  # locale if the configured one is not installed, in which case "locale" prints a warning.
  case $(locale charmap 2>&1) in
    ANSI_X3.4-1968 | *' '*) export LC_ALL=C.UTF-8 ;;
  esac
}

# Like prepare_java, but also exits if Java is a 32-bit build. The gateway's native TLS library has no such build, and the
# JVM would fail earlier with a misleading message about an option in jvm.options. The clients do run on 32-bit ARM, but
# slowly with Debian's Java 25, which has no JIT compiler there.
prepare_gateway() {
  prepare_java
  # The first four patterns match a "release" file, and the last two the output of "java -version".
  case $runtime in
    *'OS_ARCH="arm"'* | *'OS_ARCH="aarch32"'* | *'OS_ARCH="x86"'* | *'OS_ARCH="i'?'86"'* | *'JDK Server VM'* | *'Client VM'*)
      fail "$java is a 32-bit Java, but the gateway needs 64 bits. Set JAVA_HOME to a 64-bit Java, which needs a" \
        "64-bit operating system, or run the gateway on another machine. The clients also work with 32 bits."
      ;;
  esac
}

# Selects the Java for "rollcall run". The usual Java variables are meant for the supervised server. They may name an
# agent, a port or an old Java, so the supervisor does not use their options, and skips a Java that is too old.
prepare_supervisor() {
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  JAVA_OPTS="-XX:+PerfDisableSharedMem ${ROLLCALL_JAVA_OPTS:-}"
  hide_join_token
  ROLLCALL_WRAPPER=$(signal_wrapper 2>/dev/null)
  export ROLLCALL_WRAPPER
  if [ -n "${ROLLCALL_JAVA_HOME:-}" ]; then
    JAVA_HOME=$ROLLCALL_JAVA_HOME
    (prepare_java) 2>/dev/null || fail "ROLLCALL_JAVA_HOME is $JAVA_HOME. Set it to Java $min_java or later, or unset it."
  else
    for JAVA_HOME in "${JAVA_HOME:-}" '' /usr/lib/jvm/*; do # An empty value selects the Java in PATH.
      if (prepare_java) 2>/dev/null; then return; fi
    done
    fail "Java $min_java or later was not found. Install it, and add it to PATH or set ROLLCALL_JAVA_HOME."
  fi
}

# Moves the join token from the environment into a pipe, which the supervisor empties before it starts its server. The
# server runs as the same user, so it can read the supervisor's environment in /proc. Leaves descriptor 9 alone if the
# caller uses it, for example to hold a lock.
hide_join_token() {
  [ -n "${ROLLCALL_JOIN_TOKEN:-}" ] && [ -d /proc/self/fd ] && [ ! -e /proc/self/fd/9 ] || return 0
  exec 9<<END
$ROLLCALL_JOIN_TOKEN
END
  unset ROLLCALL_JOIN_TOKEN
  JAVA_OPTS="$JAVA_OPTS -Drollcall.joinTokenPipe=/proc/self/fd/9"
}

# Prints a command prefix, one word per line, with which the supervisor starts its children with default signal
# handling. Java cannot reset a child's signals itself. Prints nothing if env lacks the option, as on BSD and BusyBox.
signal_wrapper() {
  env --default-signal nice -n 0 true || return 0
  printf '%s\n' env --default-signal
  # If SIGHUP is ignored, as under nohup, keep it ignored, so that the server also survives a logout.
  if sh -c 'kill -HUP $$'; then echo --ignore-signal=HUP; fi
  # If the server's path contains "=", env would take it for a variable assignment. "nice -n 0" ends env's arguments.
  printf '%s\n' nice -n 0
}

# launch JVM_OPTIONS_FILE JAR ARGUMENT...: replaces this process with the JVM, so that signals reach the program.
launch() {
  # To create its performance counters, a JVM changes into /tmp/hsperfdata_USER. It stays there if it cannot read its
  # working directory, as after "sudo -u" in root's home. A backup with a relative path would then be written there, and
  # the next JVM would delete it as a stale file. So turn off the counters' file in that case.
  counters=
  [ -r . ] || counters=-XX:+PerfDisableSharedMem

  options=$1 jar=$2
  shift 2
  set -f # JAVA_OPTS is split into words, but an option such as -Xlog:gc* must not be expanded as a file name pattern.
  # shellcheck disable=SC2086
  exec "$java" "@$options" $collector ${archive:+"-XX:SharedArchiveFile=$archive" -Xlog:cds=off} $counters \
    ${cache_option:+"$cache_option"} ${marker_option:+"$marker_option"} ${bin_option:+"$bin_option"} ${JAVA_OPTS:-} \
    -jar "$home/lib/$jar" "$@"
}

# run_server JAR ARGUMENT...: runs a program with the gateway's JVM options. It uses the archive that
# create-class-archive has created if that is up to date, and otherwise the user's cache. Call prepare_gateway first.
run_server() {
  collector=
  bin_option=-Drollcall.bin=$home/bin # A development gateway prints commands that use this directory.
  for file in "$home"/lib/classes-*.jsa; do
    if [ -r "$file" ] && [ "$file" = "$(class_archive)" ]; then archive=$file; fi
  done
  [ -n "$archive" ] || [ "$2" != serve ] || use_class_cache gateway "$home/lib/$1" "$home"/lib/*.jar
  launch "$home/conf/jvm.options" "$@"
}

# run_tool JAR ARGUMENT...: runs a program that should start quickly and use little memory.
run_tool() {
  [ -n "$runtime" ] || prepare_java
  # The serial garbage collector needs the least memory, but the JVM refuses to start if two collectors are selected.
  case "${JAVA_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
    *-XX:+Use*GC*) collector= ;;
    *) collector=-XX:+UseSerialGC ;;
  esac
  launch "$home/lib/tool.options" "$@"
}
