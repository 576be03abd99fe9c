# shellcheck shell=bash
# Functions that the recipes share. If a recipe is sourced instead of executed, it defines its functions and runs no
# command, so that RecipeFunctionsIT can call them without a server.

# The files of the cluster's CA. Both are empty in an adopted cluster.
export CLUSTER_CA=${ROLLCALL_TLS:+$ROLLCALL_TLS/ca.pem} MEMBER_PEM=${ROLLCALL_TLS:+$ROLLCALL_TLS/member.pem}

# Both functions exit with a message. After refuse (status 78, EX_CONFIG), the service stays stopped until an operator
# starts it. After retry_later, as after any other failure, the service manager restarts it.
refuse() { echo "$*" >&2 && exit 78; }
retry_later() { echo "$*" >&2 && exit 75; }

# To the supervisor, any file in the directory counts as data, even a placeholder in an empty mount point. Each recipe
# therefore looks for its server's own files, and calls this function if they are missing.
refuse_missing_data() {
  refuse "this member's data is missing from $data; mount it. If it is lost, run 'rollcall volume rejoin'."
}

# refuse_options NAMES ADVICE [OPTION]...: refuses any option whose name matches the regular expression.
refuse_options() {
  local pattern="^--?($1)(=|\$)" advice=$2 option
  for option in "${@:3}"; do
    [[ ! ${option//_/-} =~ $pattern ]] || refuse "remove the option ${option%%=*}: $advice"
  done
}

# retry_join SECONDS COMMAND...: repeats the command at that interval until it succeeds. The list of peers is fixed for
# the life of this process, so exit after a minute, and let the next start receive the current list.
retry_join() {
  until "${@:2}"; do
    (($? != 78)) || exit 78
    ((SECONDS < 60)) || exit 1
    sleep "$1"
  done
}

# Sets the variable data for a command that the supervisor runs.
use_supervised_volume() { data=${ROLLCALL_DATA:?is set by \"rollcall run --volume\"}; }

# Prints the user who controls a volume. That is the owner of its directory "data", because the mount point itself often
# belongs to root. If root runs this function, it prints any other user who owns a file in the volume, or a directory or
# link on the path to it, because that user could change what root would run.
volume_user() {
  local path=$1 owners
  [[ $path == /* ]] || path=$PWD/$path
  ((EUID == 0)) || { stat -c %U "$path/data" && return; }
  owners=$(namei --owners "$path/data" | awk 'NR > 1 { print $2 }' && find "$path/" -printf '%u\n') || return
  awk -v user=root '$1 != "root" { user = $1 } END { print user }' <<<"$owners"
}

# use_stopped_volume VOLUME [OPTION]...: sets the variable data when an operator runs the command "position". That
# command starts the server on the volume's files, so their owner could make it run any code. Only that owner may
# therefore run the command; in particular, root may not.
use_stopped_volume() {
  local user volume
  [[ ${1:-} && -d $1/data ]] || refuse "expected a volume whose directory data this user can read: $0 position VOLUME"
  user=$(volume_user "$1")
  [[ $user == "$(id -un)" ]] || refuse "$1 belongs to another user; run: runuser -u $user --$(printf ' %q' "$0" position "$@")"
  volume=$(readlink -f "$1")
  [[ $(lslocks --notruncate --output PATH) != *"$volume/rollcall-lock"* ]] || refuse "$1 is in use; stop its service first"
  data=$volume/data
  cd / || exit # This user may be unable to read the operator's working directory.
}

# --- Addresses

# The supervisor may need a proxy to reach the gateway, and the recipe inherits its proxy variables. Unset them, or the
# server and its tools would also connect to the other members through that proxy.
ignore_proxy() { unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY; }

bracketed() { if [[ $1 == *:* ]]; then echo "[$1]"; else echo "$1"; fi; }
is_loopback() { grep -Eiq '^(127\.[0-9.]+|::1|(.*\.)?localhost(\.localdomain)?\.?)$' <<<"$1"; }
peer_hosts() { tr , '\n' <<<"$ROLLCALL_PEERS" | sed 's/:[0-9]*$//' | tr -d '[]'; }

# Prints the IP addresses of a host, if any. If the host is a name other than localhost, its loopback and link-local
# addresses are omitted, because other machines cannot use them.
resolve() {
  if [[ $1 == *:* || $1 != *[!0-9.]* ]]; then
    echo "$1"
  elif is_loopback "$1"; then
    echo 127.0.0.1
  else
    { getent ahosts "$1" || true; } | awk '$1 !~ /^(127\.|::1$|169\.254\.|fe80:|0\.0\.0\.0|::$)/ { print $1 }' | sort -u
  fi
}

# Prints the IP addresses of --address, or exits.
advertised_ips() {
  local entry
  resolve "$ROLLCALL_HOST" | grep . && return
  # The name has no usable address. If /etc/hosts is the cause, an operator must act. Any other cause may be temporary:
  # systemd, for example, resolves the machine's own name to 127.0.0.2 until the network is up.
  if entry=$(getent -s files ahosts "$ROLLCALL_HOST"); then
    refuse "/etc/hosts maps $ROLLCALL_HOST to ${entry%% *}, which other machines cannot reach;" \
      "correct that entry, or put an IP address in --address"
  fi
  retry_later "cannot resolve $ROLLCALL_HOST to an address that other machines can reach; check DNS and --address"
}

# local_ips IPS: prints those of the addresses that this machine has, and exits if it has none. If the command "ip" is
# not installed, it prints all of them, and the server itself reports an address that it cannot bind.
local_ips() {
  local ip
  for ip in $1; do
    if ! command -v ip >/dev/null || [[ $(ip route get "$ip" 2>&1) == local\ * ]]; then echo "$ip"; fi
  done | grep . || retry_later "this machine does not have the address ${1//$'\n'/ or }; check the network and --address"
}

# Prints the IP addresses at which the server listens by default, or exits.
listen_ips() {
  local ips
  ips=$(advertised_ips) && local_ips "$ips"
}

# Keeps a node from joining if it has a loopback address and the members do not, or the reverse. They could not all
# reach each other.
require_same_network() {
  local peer
  [[ $ROLLCALL_ROLE == join && $ROLLCALL_PEERS ]] || return 0
  for peer in $(peer_hosts); do
    is_loopback "$peer" && continue
    is_loopback "$ROLLCALL_HOST" || return 0
    refuse "the member at $peer cannot reach the loopback address $ROLLCALL_HOST; put this machine's address in --address"
  done
  is_loopback "$ROLLCALL_HOST" || retry_later "the member at $peer has a loopback address; change that member's --address"
}
