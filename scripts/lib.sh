# shellcheck shell=bash
# Functions that the scripts share. Sourcing this file changes to the root of the repository, and sets CALLER_DIR to the
# directory that paths on the command line are relative to.
#
# All scripts must work in bash 3.2 with BSD tools, as on macOS. There, expanding an empty array under "set -u" is an
# error, so an array that may be empty is written ${array[@]+"${array[@]}"}.

CALLER_DIR=$PWD
# In the C locale, a JVM cannot open files with non-ASCII names, not even its own jars.
if [[ $(locale charmap 2>/dev/null) == ANSI_X3.4-1968 && $(locale -a 2>/dev/null) == *[Cc].[Uu][Tt][Ff]* ]]; then
  export LC_ALL=C.UTF-8
fi
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$ROOT" || exit 1
export CALLER_DIR ROOT

GATEWAY=gateway-server/core
# The modules that the scripts run.
PROGRAMS=$GATEWAY,gateway-server/xds,certs-dev,gateway-client/cli,gateway-client/examples/demo
# Servers are unpacked here, because installing them would start a service.
TOOLS=$ROOT/target/tools
# Options for a JVM that runs briefly. The last two keep JDK 24 and later from warning about netty and protobuf.
SHORT_JVM=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED
  -Dsun.misc.unsafe.memory.access=allow)

say() { printf '%s\n' "==> $*"; }

die() {
  printf '%s\n' "${0##*/}: $*" >&2
  exit 1
}

# --- Installing programs

may_install() {
  [[ -e /etc/debian_version && $(id -u) == 0 ]] && command -v apt-get >/dev/null
}

update_package_lists() {
  [[ ${are_lists_fresh:-} ]] || apt-get -qq update || say "apt-get update failed; using the existing package lists"
  are_lists_fresh=yes
}

# apt_install PACKAGE...
apt_install() {
  local output
  say "installing $*"
  update_package_lists
  output=$(DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$@" 2>&1) ||
    die "apt-get could not install $*:"$'\n'"$output"
}

# apt_unpack PACKAGE...: unpacks the packages into TOOLS.
apt_unpack() {
  local package
  say "unpacking $* into $TOOLS"
  update_package_lists
  mkdir -p "$TOOLS"
  for package in "$@"; do
    (cd "$TOOLS" && apt-get -qq -o APT::Sandbox::User=root download "$package" && dpkg-deb -x "$package"_*.deb . &&
      rm "$package"_*.deb) || die "apt-get could not download $package (see above)."
  done
}

# find_tool PROGRAM: prints the path of an installed or unpacked program, or fails.
find_tool() {
  PATH=$PATH:/usr/sbin:$TOOLS/usr/bin:$TOOLS/usr/sbin command -v "$1"
}

# jdk_release PROGRAM: prints the path of the release file of the JDK that the program belongs to, or fails.
jdk_release() {
  local program=$1 link
  while link=$(readlink "$program"); do
    [[ $link == /* ]] || link=${program%/*}/$link
    program=$link
  done
  [[ -e ${program%/*}/../release ]] && echo "${program%/*}/../release"
}

# is_jdk BIN: succeeds if the directory has a complete JDK, version 17 or later.
is_jdk() {
  local release version pattern='(JAVA_VERSION="|javac )([0-9]+)'
  [[ -x $1/java && -x $1/javac ]] || return 1
  # Starting the compiler takes longer than most commands do, so the release file comes first.
  if release=$(jdk_release "$1/javac"); then
    version=$(<"$release")
  else
    version=$("$1/javac" -version 2>&1) || return 1
  fi
  [[ $version =~ $pattern ]] && ((BASH_REMATCH[2] >= 17))
}

# Puts a JDK into PATH, and into JAVA_HOME, which Maven prefers. Fails if the machine has none.
find_jdk() {
  local javac home
  if [[ -n ${JAVA_HOME:-} ]] && is_jdk "$JAVA_HOME/bin"; then
    PATH=$JAVA_HOME/bin:$PATH
    return
  fi
  if javac=$(command -v javac) && is_jdk "$(dirname "$javac")"; then
    unset JAVA_HOME
    return
  fi
  for home in /usr/lib/jvm/*; do
    if is_jdk "$home/bin"; then
      export JAVA_HOME=$home PATH=$home/bin:$PATH
      return
    fi
  done
  return 1
}

need_jdk() {
  local version
  find_jdk && return
  if may_install; then
    update_package_lists
    for version in 17 21 25; do
      apt-cache show "openjdk-$version-jdk-headless" >/dev/null 2>&1 || continue
      apt_install "openjdk-$version-jdk-headless"
      break
    done
  fi
  find_jdk || die "Rollcall needs a JDK 17 or later. Install one, or set JAVA_HOME."
}

need_maven() {
  need_jdk
  # Otherwise Maven writes an escape code when it exits, even into a file.
  export MAVEN_OPTS="${MAVEN_OPTS:-} -Djansi.noreset=true"
  command -v mvn >/dev/null && return
  may_install || die "Rollcall needs Maven 3.8.7 or later. Install it, and run this again."
  apt_install maven
}

# --- Building

# The stamp has the time at which the last successful build began. It holds the word "checked" if static analysis ran.
STAMP=$ROOT/target/built

# Succeeds if no source of a program has changed since the last build. A directory's time reveals deleted files.
is_built() {
  local module
  [[ -e $STAMP ]] || return 1
  for module in ${PROGRAMS//,/ }; do
    [[ -d $module/target/lib ]] || return 1
  done
  [[ -z $(find . \( -name target -o -name .git -o -name node_modules -o -path '*/src/test' \) -prune -o \
    \( -name pom.xml -o -path './.mvn/*' -o -path '*/src/main' -o -path '*/src/main/*' \) -newer "$STAMP" -print) ]]
}

# stamped_build KIND MAVEN_OPTION...: packages the modules, and writes KIND into the stamp if that succeeds.
stamped_build() {
  local kind=$1
  shift
  mkdir -p "$ROOT/target"
  # Maven adds libraries to target/lib, but never removes those that a pom no longer names.
  if [[ ! -e $STAMP || $(find . -name target -prune -o -name pom.xml -newer "$STAMP" -print) ]]; then
    find . -name node_modules -prune -o -path '*/target/lib' -prune -exec rm -r {} +
  fi
  rm -f "$STAMP"
  echo "$kind" >"$STAMP.new" # A file that changes during the build is newer than this.
  mvn -B package "$@" && mv "$STAMP.new" "$STAMP"
}

# Builds the programs unless they are up to date, without test libraries, formatter or static analysis.
build() {
  [[ ${ROLLCALL_SKIP_BUILD:-} ]] || is_built || build_with_progress -pl "$PROGRAMS" -am
}

# build_with_progress MAVEN_OPTION...: concurrent builds wait for each other, where flock exists.
build_with_progress() {
  local log=$ROOT/target/build.log
  need_maven
  mkdir -p "$ROOT/target"
  (
    ! command -v flock >/dev/null || flock 9
    say "building Rollcall (log: $log)"
    : >"$log"
    show_progress "$log" 9<&- &
    progress=$!
    trap 'kill "$progress" 2>/dev/null || true' EXIT
    trap 'exit 130' INT TERM
    stamped_build unchecked -T 2 -Dmaven.test.skip -DskipChecks "$@" >"$log" 2>&1 9<&- && exit
    grep -E '^\[(ERROR|FATAL)\]' "$log" | head -n 20 >&2
    die "the build failed. The full log is $log"
  ) 9<pom.xml || exit 1
}

# show_progress LOG: summarizes Maven's log every five seconds, until it is killed or the script has exited.
show_progress() {
  local ticks=0
  SECONDS=0
  # Short sleeps, because a killed shell leaves its sleep behind.
  while sleep 1 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
    ((++ticks % 5)) || awk -v seconds="$SECONDS" '
      /Downloaded from/ { files++ }
      /Building Rollcall.*\[[0-9]+\/[0-9]+\]/ { module = substr($NF, 2, length($NF) - 2) }
      END { printf "    %3d s: %s%d files downloaded\n", seconds, module ? "module " module ", " : "", files }' "$1"
  done
}

# class_path MODULE: prints the class path of a program that has been built.
class_path() {
  local jar
  for jar in "$ROOT/$1"/target/rollcall-*.jar; do
    [[ -e $jar && $jar != *-tests.jar ]] && echo "$jar:$ROOT/$1/target/lib/*" && return
  done
  die "$1 has not been built"
}

# --- Class-data archives. With one, a gateway starts in two thirds of the CPU time.

# archive_file MODULE: prints the name of the module's archive for the JDK in PATH. Fails if that JDK has no release file.
archive_file() {
  local release
  release=$(jdk_release "$(command -v java)") || return 1
  echo "$ROOT/$1/target/classes-$(cksum <"$release" | cut -d ' ' -f 1).jsa"
}

# is_current MODULE ARCHIVE: succeeds if the archive exists and no jar has changed since it was created.
is_current() {
  local target=$ROOT/$1/target
  [[ -e $2 && -z $(find -H "$target"/rollcall-*.jar "$target/lib" ! -name '*-tests.jar' -newer "$2") ]]
}

# use_class_archive MODULE: sets CLASS_ARCHIVE to JVM options. The JVM silently ignores an archive that does not match.
use_class_archive() {
  local archive
  CLASS_ARCHIVE=(-Xshare:auto)
  archive=$(archive_file "$1") && is_current "$1" "$archive" || return 0
  CLASS_ARCHIVE+=("-XX:SharedArchiveFile=$archive" -Xlog:cds=off -Xlog:cds+dynamic=off)
}

# archive_classes MODULE COMMAND...: creates the archive unless it is current. The command gets a scratch directory as
# its first argument, runs the program once, and lists the loaded classes in the file "list" there. An archive written
# at exit would lack picocli's classes, which target Java 5. If this fails, the program starts without an archive.
archive_classes() {
  local module=$1 archive
  shift
  archive=$(archive_file "$module") && [[ -w $ROOT/$module/target ]] || return 0
  is_current "$module" "$archive" && return
  (
    ! command -v flock >/dev/null || flock 9
    is_current "$module" "$archive" && exit 0 # Another process has just created it.
    scratch=$(mktemp -d "$archive.XXXXXX") || exit 0
    trap 'rm -rf "$scratch"' EXIT
    touch "$scratch/began" "$scratch/output" # A jar that changes meanwhile is newer than the archive.
    "$1" "$scratch" "${@:2}" 9<&- &&
      java "-XX:SharedArchiveFile=$scratch/classes" -Xshare:dump -XX:+UseG1GC -Xlog:disable \
        "-XX:SharedClassListFile=$scratch/list" -cp "$(class_path "$module")" >"$scratch/output" 2>&1 9<&- || exit 0
    touch -r "$scratch/began" "$scratch/classes"
    rm -f "$ROOT/$module"/target/classes-*.jsa
    mv "$scratch/classes" "$archive" || true # In one step: a JVM that maps half an archive dies from SIGBUS.
  ) 9<"$ROOT/$module/target"
}

# list_classes SCRATCH MODULE MAIN ARGUMENT...: a command for archive_classes, for a program that exits on its own.
list_classes() {
  java "-XX:DumpLoadedClassList=$1/list" "${SHORT_JVM[@]}" -cp "$(class_path "$2")" "${@:3}" >"$1/output" 2>&1
}

archive_gateway_classes() {
  archive_classes "$GATEWAY" list_gateway_classes
}

# Starts and stops a gateway with throwaway certificates. With the user's configuration, it might join a real cluster.
list_gateway_classes() {
  local scratch=$1 pid waited
  say "archiving the gateway's classes, so that later starts are faster"
  ROLLCALL_SKIP_BUILD=true "$ROOT/scripts/dev-certs" "$scratch/certs" --namespace training:1-1 >/dev/null || return
  java "-XX:DumpLoadedClassList=$scratch/list" "${SHORT_JVM[@]}" -cp "$(class_path "$GATEWAY")" io.rollcall.server.Main \
    --config "$scratch/certs/gateway.yaml" --data-dir "$scratch/data" --port 0 --console-port 0 >"$scratch/output" 2>&1 &
  pid=$!
  trap 'kill "$pid"; exit 1' INT TERM # A background process ignores Ctrl-C.
  for ((waited = 0; waited < 900; waited++)); do
    if grep -q '^Gateway ready' "$scratch/output" || ! kill -0 "$pid" 2>/dev/null; then
      break
    fi
    sleep 0.1
  done
  kill "$pid" 2>/dev/null || true
  wait "$pid" || true
  trap - INT TERM
  grep -q '^Gateway ready' "$scratch/output" && return
  say "the classes were not archived, because the gateway did not start. It printed:"
  cat "$scratch/output"
  return 1
}

# --- The gateway's offline tools

# run_gateway_tool CLASS ARGUMENT...: replaces this script with the tool.
run_gateway_tool() {
  build
  need_jdk
  use_class_archive "$GATEWAY"
  cd "$CALLER_DIR" || exit 1
  exec java "${CLASS_ARCHIVE[@]}" "${SHORT_JVM[@]}" -cp "$(class_path "$GATEWAY")" "io.rollcall.server.$1" "${@:2}"
}

# run_with_etcd TASK NEEDS_FILE ARGUMENT...: runs a task on the registry in etcd, with the gateway's own options.
# NEEDS_FILE is empty for a task that takes no file. The script must define usage().
run_with_etcd() {
  local task=$1 needs_file=$2 file=
  shift 2
  local -a options=()
  while (($#)); do
    case $1 in
      -h | --help)
        usage
        exit
        ;;
      --*=*) options+=("$1") ;;
      --*)
        (($# > 1)) || {
          echo "$task: $1 needs a value (see --help)" >&2
          exit 2
        }
        options+=("$1" "$2")
        shift
        ;;
      *)
        [[ $needs_file && ! $file ]] || {
          echo "$task: unexpected $1 (see --help)" >&2
          exit 2
        }
        file=$1
        ;;
    esac
    shift
  done
  [[ ! $needs_file || $file ]] || {
    echo "$task: expected a FILE (see --help)" >&2
    exit 2
  }
  run_gateway_tool EtcdCopies "$task" "$file" ${options[@]+"${options[@]}"}
}
