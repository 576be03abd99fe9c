# shellcheck shell=bash
# Builds the programs if their sources have changed, and finds their jars.

GATEWAY=gateway-server/app
# The Maven modules that contain the programs that the scripts run.
PROGRAMS=$GATEWAY,gateway-server/xds,certs-dev,gateway-client/cli,gateway-client/examples/demo

# The stamp file records the last successful build. It holds that build's options, and its modification time is the time
# at which the build started.
STAMP=$ROOT/target/built

# Succeeds if the programs have been built and their sources have not changed since. The timestamps of directories are
# compared as well, because deleting a source file changes only the timestamp of its directory.
is_built() {
  local module
  [[ -e $STAMP ]] || return 1
  for module in ${PROGRAMS//,/ }; do
    [[ -d $module/target/lib ]] || return 1
  done
  [[ -z $(find . \( -name target -o -name .git -o -name node_modules -o -path '*/src/test' \) -prune -o \
    \( -name pom.xml -o -path './.mvn/*' -o -path '*/src/main' -o -path '*/src/main/*' -o -name JoinCluster.java \
    -o -name join.py \) -newer "$STAMP" -print) ]]
}

# is_built_with MAVEN_OPTION...: succeeds if the last build had these options, and no file has changed since. Maven
# cannot be left to find that out. jte 3.2.5 rewrites the templates' sources in every build, so Maven compiles the
# console and the system tests again.
is_built_with() {
  is_built && [[ $(<"$STAMP") == "$*" ]] || return 1
  [[ -z $(find . \( -name target -o -name .git -o -name node_modules \) -prune -o \
    \( ! -type d -o -path '*/src/*' \) -newer "$STAMP" -print) ]]
}

# stamped_build MAVEN_OPTION...: runs "mvn package", and records a successful build in the file $STAMP.
stamped_build() {
  mkdir -p "$ROOT/target"
  # Empty the target/lib directories if a POM may have changed. Maven copies dependencies into these directories, but
  # never deletes the jar of a dependency that was removed or upgraded.
  if [[ ! -e $STAMP || $(find . -name target -prune -o -name pom.xml -newer "$STAMP" -print) ]]; then
    find . -name node_modules -prune -o -path '*/target/lib' -prune -exec rm -r {} +
  fi
  rm -f "$STAMP"
  # Create the new stamp file before the build starts, so that a source file edited during the build counts as changed.
  echo "$*" >"$STAMP.new"
  mvn -B package "$@" && mv "$STAMP.new" "$STAMP"
}

# Builds the programs unless they are up to date. For speed, this skips the tests, the format check and static analysis.
build() {
  [[ ${ROLLCALL_SKIP_BUILD:-} ]] || is_built || build_with_progress -DskipShading -pl "$PROGRAMS" -am
}

# build_with_progress MAVEN_OPTION...: runs the build, sends Maven's output to a log file, and prints progress messages.
# If flock is installed, concurrent builds wait for each other.
build_with_progress() {
  local log=$ROOT/target/build.log
  need_maven
  mkdir -p "$ROOT/target"
  (
    ! command -v flock >/dev/null || flock 9
    say "building Rollcall (log: $log)"
    : >"$log"
    show_progress 5 build_progress "$log" 9<&- &
    progress=$!
    trap 'kill "$progress" 2>/dev/null || true' EXIT
    trap 'exit 130' INT TERM
    stamped_build -T 2 -Dmaven.test.skip -DskipChecks "$@" >"$log" 2>&1 9<&- && exit
    grep -E '^\[(ERROR|FATAL)\]' "$log" | head -n 20 >&2
    die "the build failed. The full log is $log"
  ) 9<pom.xml || exit 1
}

# show_progress SECONDS COMMAND...: prints the elapsed time and the command's output at that interval. Runs until it is
# killed, or until the script exits.
show_progress() {
  local due=$1
  SECONDS=0
  # Sleep one second at a time. Killing this function does not kill its sleep process, so a long sleep would linger.
  while sleep 1 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
    ((SECONDS >= due)) || continue
    due=$((SECONDS + $1))
    printf '  %5d s: %s\n' "$SECONDS" "$("${@:2}")"
  done
}

# build_progress LOG: prints how far the Maven run that writes LOG has come.
build_progress() {
  awk '/Downloaded from/ { files++ }
    /Building Rollcall.*\[[0-9]+\/[0-9]+\]/ { module = substr($NF, 2, length($NF) - 2) }
    END { print (module ? "module " module : "preparing") (files ? ", " files " files downloaded" : "") }' "$1"
}

# class_path MODULE: prints the class path of a program that has been built.
class_path() {
  local jar
  for jar in "$ROOT/$1"/target/rollcall-*.jar; do
    [[ -e $jar && $jar != *-tests.jar ]] && echo "$jar:$ROOT/$1/target/lib/*" && return
  done
  die "the module $1 has not been built (there is no JAR in $1/target)"
}

# use_launcher MODULE...: loads the release's launcher. Sets "jars" to the modules' class path, and the array "jar_files"
# to the files on it.
use_launcher() {
  local module
  local home=$ROOT/gateway-server/distribution/archive
  # shellcheck source=gateway-server/distribution/archive/lib/launcher.sh
  source "$home/lib/launcher.sh"
  jars='' jar_files=()
  for module in "$@"; do
    module=$(class_path "$module")
    jars+=${jars:+:}$module
    jar_files+=("${module%%:*}" "$(dirname "${module%%:*}")"/lib/*.jar)
  done
}

# gateway_class_archive [create]: prints the path of the class-data archive with which tests start their gateways, if
# it exists or can be created. Concurrent callers wait for the one that creates it.
gateway_class_archive() (
  local home=$ROOT/gateway-server/distribution/archive target=$ROOT/$GATEWAY/target file
  use_launcher "$GATEWAY"
  prepare_java
  file=$target/classes-$(class_cache_key "$jars" "${jar_files[@]}").jsa
  if [[ $# -gt 0 && ! -e $file ]]; then
    exec 9<"$target"
    ! command -v flock >/dev/null || flock 9
    [[ -e $file ]] || (create_gateway_archive "$jars" "$file") >&2 9<&- || true
  fi
  [[ ! -e $file ]] || echo "$file"
)
