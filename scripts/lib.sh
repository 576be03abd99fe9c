# shellcheck shell=bash Shared functions of the scripts. Source it: it changes to the repository's root and sets
# CALLER_DIR to the caller's directory, to which paths on a command line are relative.

CALLER_DIR=$PWD
# In the locale C a JVM cannot open files with non-ASCII names, not even its own jars.
if [[ $(locale charmap 2>/dev/null) == ANSI_X3.4-1968 && $(locale -a 2>/dev/null) == *[Cc].[Uu][Tt][Ff]* ]]; then
  export LC_ALL=C.UTF-8
fi
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$ROOT" || exit 1
export CALLER_DIR ROOT

# Prints progress.
say() { printf '%s\n' "==> $*"; }

# Ends the script with the reason and the remedy.
die() {
  printf '%s\n' "${0##*/}: $*" >&2
  exit 1
}

# may_install: succeeds where apt_install can install something.
may_install() {
  [[ -e /etc/debian_version && $(id -u) == 0 ]] && command -v apt-get >/dev/null
}

# apt_install WHAT PACKAGE...: installs the first of the packages that this Debian or Ubuntu has;
# elsewhere reports what is needed.
apt_install() {
  local what=$1 package
  shift
  if ! may_install; then
    die "$what is missing. Install it (on Debian or Ubuntu: apt-get install $1) and run this again."
  fi
  say "installing $what"
  apt-get -qq update || say "apt-get update failed; trying with the existing package lists"
  for package in "$@"; do
    apt-cache show "$package" >/dev/null 2>&1 || continue
    DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$package" >/dev/null ||
      die "apt-get install $package failed (see above). Put that right and run this again."
    return
  done
  die "$what is missing, and apt-get knows none of: $*. Install it and run this again."
}

# fetched PROGRAM: prints where it is, installed or fetched by need_fetched; fails if it is missing.
fetched() {
  command -v "$1" || compgen -G "$ROOT/gateway-server/target/fetched/usr/*bin/$1"
}

# need_fetched WHAT PROGRAM PACKAGE...: fetches a server, with the packages of its libraries. Unpacked, since installing the
# first one would start a service.
need_fetched() {
  local what=$1 program=$2 to=$ROOT/gateway-server/target/fetched package
  shift 2
  fetched "$program" >/dev/null && return
  may_install || die "$what is missing. Install it (package $1) and run this again."
  say "fetching $what"
  mkdir -p "$to"
  [[ ${are_lists_fresh:-} ]] || apt-get -qq update || say "apt-get update failed; trying with the existing package lists"
  are_lists_fresh=yes
  for package in "$@"; do
    (cd "$to" && apt-get -qq -o APT::Sandbox::User=root download "$package" && dpkg-deb -x "$package"_*.deb . &&
      rm "$package"_*.deb) ||
      die "apt-get download $package failed (see above). Put that right and run this again."
  done
}

# is_jdk BIN: succeeds if the directory has a complete JDK, 17 or later.
is_jdk() {
  local home version
  [[ -x $1/java && -x $1/javac ]] || return 1
  home=$(dirname "$(dirname "$(readlink -f "$1/javac")")")
  # To ask the compiler takes longer than most commands, so it is asked only where no file says it.
  version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$home/release" 2>/dev/null) || true
  if [[ -z $version ]]; then
    version=$("$1/javac" -version 2>&1) || return 1
    [[ $version =~ javac\ ([0-9]+) ]] && version=${BASH_REMATCH[1]} || return 1
  fi
  ((version >= 17))
}

# find_jdk: puts a JDK into PATH (and JAVA_HOME, which Maven prefers) if the machine has one.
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

# A JDK 17 or later.
need_jdk() {
  find_jdk && return
  apt_install "a JDK 17 or later" openjdk-17-jdk-headless openjdk-21-jdk-headless openjdk-25-jdk-headless
  find_jdk || die "no JDK 17 or later was found after installing one. Set JAVA_HOME to it and run this again."
}

# Maven. The build checks the version.
need_maven() {
  # Or it ends by resetting a terminal's colours, also where it writes into a file and has used none.
  export MAVEN_OPTS="${MAVEN_OPTS:-} -Djansi.noreset=true"
  command -v mvn >/dev/null || apt_install "Maven 3.8.7 or later" maven
}

# modules_for MODULE: prints the directories of the module and of the modules it is built from, one per line,
# according to the poms: a module's directory is the one whose pom names the artifact first after its parent.
modules_for() {
  local -a queue=("$1")
  local module artifact pom seen=" "
  while ((${#queue[@]})); do
    module=${queue[0]}
    queue=("${queue[@]:1}")
    [[ $seen == *" $module "* ]] && continue
    seen+="$module "
    echo "$module"
    for artifact in $(sed -n 's:.*<artifactId>\(rollcall-[a-z-]*\)</artifactId>.*:\1:p' "$module/pom.xml"); do
      pom=$(grep -l "^  <artifactId>$artifact</artifactId>" ./*/pom.xml ./*/*/pom.xml) || continue
      pom=${pom#./}
      queue+=("${pom%/pom.xml}")
    done
  done
}

# sources_of MODULE: prints what it is built from, one path a line.
sources_of() {
  local module
  printf '%s\n' pom.xml .mvn
  for module in $(modules_for "$1"); do
    printf '%s\n' "$module/pom.xml"
    [[ ! -e $module/src ]] || printf '%s\n' "$module/src"
  done
}

# is_fresh MODULE: succeeds if build() built it and none of its sources, which the stamp lists, has changed since.
is_fresh() {
  local stamp=$1/target/.built
  local -a sources
  [[ -s $stamp ]] && compgen -G "$1/target/*.jar" >/dev/null || return 1
  mapfile -t sources <"$stamp"
  # Directories count too: their time shows deleted files. A source that is gone is an error, which is output, too.
  [[ -z $(find "${sources[@]}" -newer "$stamp" -print -quit 2>&1) ]]
}

# build MODULE: builds its jar and dependencies, unless they are fresh. Builds wait for each other.
build() {
  local module=$1 one
  local -a built
  [[ -e $module/pom.xml ]] || die "there is no module $module"
  is_fresh "$module" && return
  need_jdk
  need_maven
  (
    command -v flock >/dev/null && flock 9
    is_fresh "$module" && exit 0 # somebody else has just built it
    if [[ -e $module/target/.built ]]; then
      say "building $module: what has changed"
    else
      say "building $module: the first time this takes some minutes (Maven fetches what it needs, and compiles)"
    fi
    mapfile -t built < <(modules_for "$module") # with those that it needs, which Maven builds too
    for one in "${built[@]}"; do
      mkdir -p "$one/target"
      sources_of "$one" >"$one/target/.began" # what changes while Maven runs is newer than this
    done
    mvn -q -B -pl "$module" -am package -DskipTests 9<&- ||
      die "the build of $module failed (see above). Put that right and run this again."
    for one in "${built[@]}"; do
      mv "$one/target/.began" "$one/target/.built"
    done
  ) 9<pom.xml || exit 1
}

# class_path MODULE: the jars of a program.
class_path() {
  local jar
  jar=$(compgen -G "$ROOT/$1/target/rollcall-*.jar") || die "there is no jar of $1"
  echo "$jar:$ROOT/$1/target/lib/*"
}

# The class path of the gateway and its tools.
gateway_class_path() {
  class_path gateway-server
}

# class_archive MODULE: where the JDK in PATH has the classes of the module's jars, checked and laid out for mapping
# (class-data sharing): a gateway starts with two thirds of the CPU time. Fails for a JDK that does not say which it is.
class_archive() {
  local home
  home=$(dirname "$(dirname "$(readlink -f "$(command -v java)")")") || return 1
  [[ -e $home/release ]] || return 1
  echo "$ROOT/$1/target/classes-$(cksum <"$home/release" | cut -d ' ' -f 1).jsa"
}

# is_of_these_jars MODULE ARCHIVE: it is there, and no jar has changed since.
is_of_these_jars() {
  local target=$ROOT/$1/target
  [[ -e $2 && -z $(find -H "$target"/rollcall-*.jar "$target/lib" -newer "$2" -print -quit) ]]
}

# use_shared_classes [MODULE]: sets SHARED_CLASSES to the options of a JVM with the class path of that module, or else
# the gateway; to none without an archive. With one that does not fit after all, a JVM starts without, and says nothing.
use_shared_classes() {
  local module=${1:-gateway-server} archive
  SHARED_CLASSES=()
  archive=$(class_archive "$module") && is_of_these_jars "$module" "$archive" || return 0
  SHARED_CLASSES=(-Xshare:auto "-XX:SharedArchiveFile=$archive" -Xlog:cds=off -Xlog:cds+dynamic=off)
}

# make_archive MODULE TRAINING...: makes that archive, unless there is one. TRAINING is a command that runs the module's
# program once, and has it list its classes in $scratch/list: an archive made at exit would lack those of Java 5, as
# picocli's are. Where that fails, the program starts without.
make_archive() {
  local module=$1 archive
  shift
  archive=$(class_archive "$module") || return 0
  is_of_these_jars "$module" "$archive" && return
  (
    command -v flock >/dev/null && flock 9
    is_of_these_jars "$module" "$archive" && exit 0 # somebody else has just made it
    scratch=$(mktemp -d "$archive.XXXXXX") || exit 0
    trap 'rm -rf "$scratch"' EXIT
    touch "$scratch/began" "$scratch/said" # a jar that changes meanwhile is newer than the archive
    "$@" 9<&- &&
      java "-XX:SharedArchiveFile=$scratch/classes" -Xshare:dump -XX:+UseG1GC -Xlog:disable \
        "-XX:SharedClassListFile=$scratch/list" -cp "$(class_path "$module")" >"$scratch/said" 2>&1 9<&- || exit 0
    touch -r "$scratch/began" "$scratch/classes"
    rm -f "$ROOT/$module"/target/classes-*.jsa
    mv "$scratch/classes" "$archive" || true # in one step: a JVM that maps half an archive dies by SIGBUS
  ) 9<"$ROOT/$module/target"
}

# make_command_classes MODULE MAIN ARGUMENT...: makes the archive by a command that ends by itself.
make_command_classes() {
  make_archive "$1" train_command "$@"
}

train_command() {
  java "-XX:DumpLoadedClassList=$scratch/list" -cp "$(class_path "$1")" "${@:2}" >"$scratch/said" 2>&1
}

# make_shared_classes CONFIG: makes the gateway's archive by one with this configuration, which is started and ended.
make_shared_classes() {
  make_archive gateway-server train_gateway "$1"
}

train_gateway() {
  local pid waited
  java "-XX:DumpLoadedClassList=$scratch/list" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$(gateway_class_path)" \
    io.rollcall.server.Main --config "$1" --data-dir "$scratch/data" --port 0 --console-port 0 >"$scratch/said" 2>&1 &
  pid=$!
  trap 'kill "$pid"; exit 1' INT TERM # a background process ignores Ctrl-C
  for ((waited = 0; waited < 600; waited++)); do
    if grep -q '^Gateway ready' "$scratch/said" || ! kill -0 "$pid" 2>/dev/null; then
      break
    fi
    sleep 0.1
  done
  kill "$pid" 2>/dev/null || true
  wait "$pid" || true
  trap - INT TERM
  grep -q '^Gateway ready' "$scratch/said" && return
  say "no archive of classes was made, so gateways start slower; the one that was to fill it said:"
  cat "$scratch/said"
  return 1
}

# need_shared_classes: as use_shared_classes, but makes the gateway's archive first where it may write one.
need_shared_classes() {
  [[ ! -w $ROOT/gateway-server/target ]] || make_archive gateway-server train_throwaway_gateway
  use_shared_classes
}

# A gateway with the user's configuration might join a real cluster.
train_throwaway_gateway() {
  say "archiving the gateway's classes, once for each build: it starts faster from now on"
  "$ROOT/scripts/dev-certs" "$scratch/certs" --namespace training:1-1 >/dev/null &&
    train_gateway "$scratch/certs/gateway.yaml"
}

# run_with_etcd TASK FILE ARGUMENT...: runs a task on the registry in etcd, with the gateway's own options. FILE is empty for
# a task without one; usage() prints its help.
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
  build gateway-server
  need_jdk
  use_shared_classes
  cd "$CALLER_DIR"
  exec java "${SHARED_CLASSES[@]}" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$(gateway_class_path)" \
    io.rollcall.server.EtcdCopies "$task" "$file" "${options[@]}"
}
