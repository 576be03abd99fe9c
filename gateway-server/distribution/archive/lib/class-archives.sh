# shellcheck shell=sh
# Creates and finds class-data archives, which hold preparsed classes. An archive is either created in advance, by
# create_gateway_archive, or from a program's first run, in the user's cache. launcher.sh sources this file.
# shellcheck disable=SC2154,SC2034

# describe_classes CLASS_PATH JAR...: prints what an archive depends on. The JVM recognizes a changed jar only by its size
# and timestamp. A reproducible build can preserve both, and the JVM would then run the archived classes of the old jar.
# The output therefore includes the contents of Rollcall's jars, which also list the libraries.
describe_classes() {
  printf '%s\n' "$runtime" "$1"
  shift
  for file; do
    shift
    case ${file##*/} in rollcall*) set -- "$@" "$file" ;; esac
  done
  cat "$@"
}

# Prints the path of the archive for this installation and this build of Java.
class_archive() {
  checksum=$(describe_classes "$home" "$home"/lib/rollcall*.jar | cksum)
  printf '%s\n' "$home/lib/classes-${checksum%% *}.jsa"
}

# class_cache_key CLASS_PATH JAR...: prints a checksum that also covers the jars' timestamps, because the JVM ignores an
# archive once one has changed.
class_cache_key() {
  checksum=$({ describe_classes "$@" && shift && LC_ALL=C TZ=UTC ls -ln "$@"; } | cksum)
  printf '%s\n' "${checksum%% *}"
}

# dump_classes DIRECTORY CLASS_PATH: writes the classes in DIRECTORY/list to the archive DIRECTORY/new.
#
# picocli 4.7 is compiled for Java 5, and JDK 25 omits such a class if it had to link it while dumping. It does that for
# the resolved constants (@cp) and the lambdas that refer to the class, so these entries are removed. The simpler
# -XX:ArchiveClassesAtExit would omit picocli for the same reason.
dump_classes() {
  sed -E '\#^@cp (picocli|io/rollcall/cli|io/rollcall/server/app)/#d; /^@lambda-proxy .*picocli/d' "$1/list" >"$1/copy"
  nice "$java" -Xshare:dump -Xmx128m -XX:+UseSerialGC "-XX:SharedClassListFile=$1/copy" "-XX:SharedArchiveFile=$1/new" \
    -cp "$2"
}

# create_gateway_archive CLASS_PATH ARCHIVE: starts and stops a temporary gateway, archives its classes, and deletes the
# older archives in that directory. It sets traps, and exits if it fails.
create_gateway_archive() {
  # These variables may name a Java agent or a fixed port for the real gateway, which the temporary one must not use.
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  gateway_pid='' waited=0 main=io.rollcall.server.app.command.Main
  # The scratch directory is not in /tmp, because the gateway loads native libraries from it, and /tmp may be noexec.
  scratch=$(mktemp -d "${2%/*}/classes-XXXXXX")
  # The temporary configuration is in /tmp if possible. When run as root, "init" refuses to write below another user's
  # directory, and the installation may be in one.
  setup=$(mktemp -d 2>/dev/null) || setup=$scratch
  trap 'stop_gateway; rm -rf "$scratch" "$setup"' EXIT
  trap 'exit 1' HUP INT TERM

  "$java" "@$home/lib/tool.options" "-Djava.io.tmpdir=$scratch" -cp "$1" $main init --dns-name localhost \
    --dir "$setup/conf" --data-dir "$setup/data" >"$scratch/output" 2>&1 || abort "create a temporary configuration"
  "$java" "@$home/lib/tool.options" "-Djava.io.tmpdir=$scratch" "-XX:DumpLoadedClassList=$scratch/list" -cp "$1" $main \
    serve --config "$setup/conf/gateway.yaml" --host 127.0.0.1 --port 0 --console-port 0 --enroll-port 0 \
    >"$scratch/output" 2>&1 &
  gateway_pid=$!
  until grep -q '^Gateway ready' "$scratch/output"; do
    if [ "$waited" -ge 120 ] || ! kill -0 "$gateway_pid" 2>/dev/null; then abort "start a temporary gateway"; fi
    sleep 1
    waited=$((waited + 1))
  done
  stop_gateway

  dump_classes "$scratch" "$1" >"$scratch/output" 2>&1 || abort "write the archive"
  "$java" -Xshare:on "-XX:SharedArchiveFile=$scratch/new" -cp "$1" $main --version >"$scratch/output" 2>&1 ||
    abort "load the new archive"
  # A JVM crashes if it loads an incomplete archive, so the file must be on disk before it gets its final name.
  chmod 0644 "$scratch/new"
  sync "$scratch/new"
  rm -f "${2%/*}"/classes-*.jsa
  mv "$scratch/new" "$2"
}

# abort STEP: reports that STEP has failed, with the output of the last program.
abort() {
  cat "$scratch/output" >&2
  fail "Could not $1. The gateway also works without a class-data archive."
}

stop_gateway() {
  [ -z "$gateway_pid" ] || { kill "$gateway_pid" 2>/dev/null && wait "$gateway_pid"; } || true
  gateway_pid=
}

# protect_directory PATH USER_ID: creates the directory if it is missing, and fails if anyone but that user and root could
# replace it. PATH is absolute. Each parent is checked before its child, so a checked directory cannot change afterward.
# A symbolic link fails too, because its target has other parents.
protect_directory() {
  [ -z "$1" ] || protect_directory "${1%/*}" "$2" || return 1
  [ -e "${1:-/}" ] || mkdir -m 700 "$1" || return 1
  # In a sticky directory, such as /tmp, users cannot rename each other's files.
  [ -n "$(find "${1:-/}" -prune -type d \( -user 0 -o -user "$2" \) \( -perm -1000 -o ! -perm -020 ! -perm -002 \))" ]
}

# client_cache_kind ARGUMENT...: prints the kind of class-data archive for a command of the client, or nothing if the
# command needs none. Commands for the administration API and for the node port load different classes. A wrong guess only
# makes the command slower.
client_cache_kind() {
  case "$* " in
    "node watch "*) ;;
    "namespace "* | "team "* | "join-token "* | "api-token "*) echo admin ;;
    "status "* | "node "* | "cluster "*)
      case "$* " in
        *" --credentials"* | *" --cert"*) echo node ;;
        *" --admin"* | "status "[!-]* | "node "[a-z]*[a-z]" "[a-z]* | "cluster "[a-z]*[a-z]" "[a-z]*) echo admin ;;
        *) if [ -n "${ROLLCALL_CREDENTIALS:-}" ]; then echo node; else echo admin; fi ;;
      esac
      ;;
  esac
}

# use_class_cache KIND CLASS_PATH JAR...: sets $archive to the user's class-data archive for one KIND of work, which
# halves the CPU time of a start. If there is no archive yet, this run lists the classes that it loads. A background
# process archives them once the program has reported that it has done such work (see ClassCache.java). The JVM needs the
# options in $cache_option and $marker_option. Does nothing if KIND is empty.
#
# shellcheck disable=SC3067 # Every sh that runs Java supports -O.
use_class_cache() {
  [ -n "$1" ] || return 0
  [ -n "$runtime" ] || prepare_java
  # The cache is optional, and a minimal image may lack the programs that it needs.
  for program in cksum find id ls mkdir mv nice rm sed sleep wc; do
    command -v "$program" >/dev/null || return 0
  done
  # The JVM executes what is in an archive, so use only the current user's own cache. After "sudo -E", root still has
  # another user's HOME.
  [ -O "${XDG_CACHE_HOME:-${HOME:-}}" ] || return 0
  cache=${XDG_CACHE_HOME:-$HOME/.cache}/rollcall
  case $cache in *[:%]* | [!/]*) return 0 ;; esac # The JVM would interpret these characters.
  protect_directory "$cache" "$(id -u)" 2>/dev/null && [ -O "$cache" ] || return 0
  # Use the cache only if no other user can enter it, because the umask may have left its files writable for others.
  [ -n "$(find "$cache" -prune ! -perm -010 ! -perm -001)" ] || return 0
  entry=$cache/$1-$(shift && class_cache_key "$@")

  # A truncated archive crashes the JVM, so each archive is named after its size, which is checked here. The JVM detects
  # other damage itself.
  for file in "$entry"/[0-9]*; do
    if [ -O "$file" ] && [ -r "$file" ] && [ "$(($(wc -c <"$file")))" = "${file##*/}" ]; then
      archive=$file cache_option=-XX:+VerifySharedSpaces
      return
    fi
  done
  # Creating the entry's directory serves as a lock, so that only one run fills the cache. If that run fails, the
  # directory remains, and prevents another attempt until it is deleted here an hour later.
  find "$cache" -maxdepth 1 -name "$1-*" -mmin +60 -exec rm -rf {} + 2>/dev/null || true
  mkdir "$entry" 2>/dev/null || return 0
  cache_option=-XX:DumpLoadedClassList=$entry/list marker_option=-Drollcall.classCache=$entry
  (fill_class_cache "$1" "$2" &) </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
}

# fill_class_cache KIND CLASS_PATH
fill_class_cache() {
  cd /
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  while [ ! -e "$entry/$1" ] && kill -0 $$; do sleep 1; done
  [ -e "$entry/$1" ] || exec rm -r "$entry"
  dump_classes "$entry" "$2" && mv "$entry/new" "$entry/$(($(wc -c <"$entry/new")))"
  rm -f "$entry/list" "$entry/copy" "$entry/new"
}
