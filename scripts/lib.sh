# shellcheck shell=bash
# Functions that the scripts share. Sourcing this file changes the working directory to the root of the repository. The
# caller's working directory is saved in CALLER_DIR, so that relative paths on the command line can be resolved.
#
# All scripts must work in bash 3.2 with BSD tools, as on macOS. In bash 3.2, expanding an empty array under "set -u" is
# an error, so an array that may be empty is written ${array[@]+"${array[@]}"}.

CALLER_DIR=$PWD
# Switch from the C locale to UTF-8. In the C locale, a JVM cannot open a file whose path has non-ASCII characters, so
# the JVM could not even load its jars from such a checkout.
if [[ $(locale charmap 2>/dev/null) == ANSI_X3.4-1968 && $(locale -a 2>/dev/null) == *[Cc].[Uu][Tt][Ff]* ]]; then
  export LC_ALL=C.UTF-8
fi
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$ROOT" || exit 1
export CALLER_DIR ROOT

GATEWAY=gateway-server/app
# The Maven modules that contain the programs that the scripts run.
PROGRAMS=$GATEWAY,gateway-server/xds,certs-dev,gateway-client/cli,gateway-client/examples/demo
# Debian packages of servers such as etcd are unpacked here, because installing them would start system services.
TOOLS=$ROOT/target/tools
# JVM options for short-lived programs. The first two speed up startup. The last two suppress the warnings that the JVM
# prints about Netty and protobuf.
SHORT_JVM=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED
  --sun-misc-unsafe-memory-access=allow)

say() { printf '%s\n' "==> $*"; }

die() {
  printf '%s\n' "${0##*/}: $*" >&2
  exit 1
}

# --- Skipping checks

# skip CHECK REASON: reports that a check cannot run, in the form that scripts/test collects.
skip() {
  echo "Skipped $1: $2"
  has_skipped=yes
}

# Exits with an error if a check was skipped although the variable CI is set.
refuse_skips_in_ci() {
  [[ ! ${CI:-} || ! ${has_skipped:-} ]] || die "CI must not skip checks, so this run fails."
}

# --- Installing programs

is_installed() {
  [[ $(dpkg-query -W -f '${Status}' "$1" 2>/dev/null) == *" installed" ]]
}

# has_packages CHECK PACKAGE...: succeeds if each Debian package, or a program of that name, is installed. Otherwise it
# reports that CHECK is skipped.
has_packages() {
  local package
  for package in "${@:2}"; do
    command -v "$package" >/dev/null || is_installed "$package" || {
      skip "$1" "$package is missing (on Debian or Ubuntu: apt-get install ${*:2})"
      return 1
    }
  done
}

may_install() {
  [[ -e /etc/debian_version && $(id -u) == 0 ]] && command -v apt-get >/dev/null
}

update_package_lists() {
  [[ ${are_lists_fresh:-} ]] || apt-get -qq update || say "apt-get update failed; using the existing package lists"
  are_lists_fresh=yes
}

# apt_install PACKAGE...: installs the Debian packages, or exits with apt's output if that fails.
apt_install() {
  local output
  say "installing $*"
  update_package_lists
  output=$(DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$@" 2>&1) ||
    die "apt-get could not install $*:"$'\n'"$output"
}

# apt_unpack PACKAGE...: downloads the Debian packages and unpacks them into $TOOLS, without installing them.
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

# Sets DEBIAN_MIRROR to the address from which this machine installs Debian's packages. Fails without root on Debian.
find_debian_mirror() {
  may_install || return 1
  update_package_lists
  # shellcheck disable=SC2016 # apt replaces the field's name.
  DEBIAN_MIRROR=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  [[ $DEBIAN_MIRROR ]]
}

# apt_in DIR SUITE ARGUMENT...: runs apt-get on one suite of DEBIAN_MIRROR, with its lists and downloads in DIR. It
# changes no system file.
apt_in() {
  mkdir -p "$1/lists/partial" "$1/archives/partial"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $DEBIAN_MIRROR $2 main" >"$1/sources.list"
  apt-get -qq -o "Dir::Etc::SourceList=$1/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::Cache=$1" \
    -o "Dir::State::Lists=$1/lists" -o Dir::State::status=/dev/null -o APT::Sandbox::User=root "${@:3}"
}

# conda_install NAME PACKAGE...: installs the packages from conda-forge into $TOOLS/NAME, unless the directory already
# holds them or micromamba is missing.
conda_install() {
  local prefix=$TOOLS/$1 output
  shift
  [[ $(cat "$prefix/installed" 2>/dev/null) != "$*" ]] && command -v micromamba >/dev/null || return 0
  say "installing $* into $prefix"
  rm -rf "$prefix"
  output=$(micromamba create -y -p "$prefix" -c conda-forge --override-channels "$@" 2>&1) ||
    die "micromamba could not install $*:"$'\n'"$output"
  echo "$*" >"$prefix/installed"
}

# npm_install NAME DIR: installs the packages of DIR/package-lock.json into DIR, unless it already holds them.
npm_install() {
  ! cmp -s "$2/package-lock.json" "$2/node_modules/.installed" || return 0
  say "installing $1 into $2"
  (cd "$2" && npm ci --loglevel=error --no-audit --no-fund && cp package-lock.json node_modules/.installed) ||
    die "npm could not install $1."
}

install_torch() {
  # Use torch 2.13, because conda-forge has no grpcio that can be installed together with torch 2.14.
  conda_install torch python=3.11 pytorch-cpu=2.13.0 numpy=2.4.6 cryptography=50.0.2 grpcio=1.83.1 protobuf=7.35.1
}

# find_tool PROGRAM: prints the path of an installed or unpacked program, or fails.
find_tool() {
  PATH=$PATH:/usr/sbin:$TOOLS/usr/bin:$TOOLS/usr/sbin command -v "$1"
}

# jdk_release PROGRAM: finds the JDK that contains PROGRAM, and prints the path of that JDK's "release" file, which
# states its version. Fails if there is no such file.
jdk_release() {
  local program=$1 link
  while link=$(readlink "$program"); do
    [[ $link == /* ]] || link=${program%/*}/$link
    program=$link
  done
  [[ -e ${program%/*}/../release ]] && echo "${program%/*}/../release"
}

# is_jdk BIN: succeeds if BIN is the bin directory of a complete 64-bit JDK, version 25 or later. Neither protoc, which
# the build runs, nor the gateway's TLS library is available for 32-bit ARM.
is_jdk() {
  local release version pattern='(JAVA_VERSION="|javac )([0-9]+)'
  [[ -x $1/java && -x $1/javac ]] || return 1
  # Read the version from the JDK's release file if there is one, because "javac -version" is slow to start.
  if release=$(jdk_release "$1/javac"); then
    version=$(<"$release")
  else
    version=$("$1/javac" -version 2>&1) || return 1
  fi
  [[ ! $version =~ OS_ARCH=\"(arm|aarch32|x86|i.86)\" && $version =~ $pattern ]] && ((BASH_REMATCH[2] >= 25))
}

# Finds a JDK 25 or later, and sets PATH and JAVA_HOME so that the scripts and Maven use that JDK. Fails if none exists.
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
  find_jdk && return
  if may_install; then
    update_package_lists
    ! apt-cache show openjdk-25-jdk-headless >/dev/null 2>&1 || apt_install openjdk-25-jdk-headless
  fi
  find_jdk || die "Rollcall needs a 64-bit JDK 25 or later. Install one, or set JAVA_HOME."
}

need_maven() {
  need_jdk
  command -v mvn >/dev/null || die "Rollcall needs Maven 3.10 or later. Install Maven, and run this script again."
}

# --- Building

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

# --- Class-data sharing (CDS) archives. An archive holds preparsed classes, which cuts a gateway's CPU time
# during startup by a third.

# archive_file MODULE: prints the path of the module's archive. An archive works only with the JDK that created it, so
# the file name includes a checksum of the current JDK's "release" file. Fails if the JDK in PATH has no such file.
archive_file() {
  local release
  release=$(jdk_release "$(command -v java)") || return 1
  echo "$ROOT/$1/target/classes-$(cksum <"$release" | cut -d ' ' -f 1).jsa"
}

# is_current MODULE ARCHIVE: succeeds if the class-data archive exists and no jar of the module is newer.
is_current() {
  local target=$ROOT/$1/target
  [[ -e $2 && -z $(find -H "$target"/rollcall-*.jar "$target/lib" ! -name '*-tests.jar' -newer "$2") ]]
}

# use_class_archive MODULE: if the module's class-data archive is up to date, sets the array CLASS_ARCHIVE to the JVM
# options that load the archive. With these options, the JVM silently ignores an archive that it cannot use.
use_class_archive() {
  local archive
  CLASS_ARCHIVE=(-Xshare:auto)
  archive=$(archive_file "$1") && is_current "$1" "$archive" || return 0
  CLASS_ARCHIVE+=("-XX:SharedArchiveFile=$archive" -Xlog:cds=off -Xlog:cds+dynamic=off)
}

# archive_classes MODULE COMMAND [ARGUMENT]...: creates the module's class-data archive, unless it is up to date.
#
# The archive is built from a list of classes, which COMMAND must produce. COMMAND is called with a temporary directory
# DIR, followed by the ARGUMENTs. COMMAND must run the module's program once and write the loaded classes to DIR/list.
# The simpler -XX:ArchiveClassesAtExit is not used, because it omits linked classes that were compiled for Java 5, such
# as those of picocli 4.7.
#
# A failure to create the archive is ignored. The program then starts without an archive, which is only slower.
archive_classes() {
  local module=$1 archive
  shift
  archive=$(archive_file "$module") && [[ -w $ROOT/$module/target ]] || return 0
  is_current "$module" "$archive" && return
  (
    ! command -v flock >/dev/null || flock 9
    is_current "$module" "$archive" && exit 0 # Another process created the archive while this one waited for the lock.
    scratch=$(mktemp -d "$archive.XXXXXX") || exit 0
    trap 'rm -rf "$scratch"' EXIT
    # The file "began" records the start time, which later becomes the archive's timestamp. If a jar changes while the
    # archive is being created, the jar is then newer, and the archive counts as out of date.
    touch "$scratch/began" "$scratch/output"
    "$1" "$scratch" "${@:2}" 9<&- &&
      sh -c '. "$0" && archivable_classes "$1"' "$ROOT/gateway-server/distribution/archive/lib/launcher.sh" \
        "$scratch/list" >"$scratch/copy" &&
      java "-XX:SharedArchiveFile=$scratch/classes" -Xshare:dump -XX:+UseG1GC -Xlog:disable \
        "-XX:SharedClassListFile=$scratch/copy" -cp "$(class_path "$module")" >"$scratch/output" 2>&1 9<&- || exit 0
    touch -r "$scratch/began" "$scratch/classes"
    rm -f "$ROOT/$module"/target/classes-*.jsa
    # Rename the finished archive into place atomically. A JVM that loads a partly written archive crashes with SIGBUS.
    mv "$scratch/classes" "$archive" || true
  ) 9<"$ROOT/$module/target"
}

archive_gateway_classes() {
  archive_classes "$GATEWAY" list_gateway_classes
}

# list_gateway_classes SCRATCH: starts and stops a gateway, and writes the loaded classes to SCRATCH/list. This gateway
# uses a throwaway configuration, because with the user's configuration it might join a real gateway cluster.
list_gateway_classes() {
  local scratch=$1 pid waited
  say "creating a JVM class-data archive, so that the gateway starts faster"
  java "-XX:DumpLoadedClassList=$scratch/list" "${SHORT_JVM[@]}" -cp "$(class_path "$GATEWAY")" \
    io.rollcall.server.app.command.Main serve --dev "$scratch/dev" --port 0 --console-port 0 \
    >"$scratch/output" 2>&1 &
  pid=$!
  trap 'kill "$pid"; exit 1' INT TERM # The gateway runs in the background and ignores Ctrl-C, so stop it explicitly.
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
  say "the class-data archive was not created, because the gateway did not start. The gateway printed:"
  cat "$scratch/output"
  return 1
}

# --- The Python client

# The Debian packages with which the tests build and run it.
# shellcheck disable=SC2034 # The scripts that source this file read the variable.
PYTHON_PACKAGES="python3-venv python3-setuptools python3-wheel python3-grpcio python3-protobuf python3-cryptography"

# install_python_client DIR: builds the Python client's sdist and wheel in DIR, and installs the wheel there by running
# the commands from the client's README. Only Debian's Python is in PATH, so that neither step can use protoc, and pip
# is not allowed to use the network.
install_python_client() {
  local client=$ROOT/gateway-client/python commands
  commands=$(grep -E '^(python3 -m venv|V/bin/pip install rollcall_client)' "$client/README.md")
  rm -rf "$1"
  mkdir -p "$1/path"
  (cd "$1" && ln -s /usr/bin/python3 path/python3 &&
    env -u PIP_INDEX_URL -u PIP_EXTRA_INDEX_URL -u PIP_FIND_LINKS PIP_CONFIG_FILE=/dev/null PIP_NO_INDEX=1 \
      PATH="$PWD/path" "$BASH" -euc "python3 \"\$0\" .; $commands" "$client/tools/release.py")
}
