# shellcheck shell=bash
# Helper functions shared by the scripts in this directory. Sourcing this file also creates a temporary directory and
# makes it the working directory. That directory is deleted on exit.

set -euo pipefail
WORK_DIR=$(mktemp -d)
PROCESSES=() # The ids of the background processes to kill on exit.
finish() {
  local process
  for process in "${PROCESSES[@]}"; do
    kill "$process" 2>kill.log || continue # The process has already exited.
    wait "$process" || true
  done
  rm -rf "$WORK_DIR"
}
trap finish EXIT
cd "$WORK_DIR"

# eventually COMMAND...: retries the command until it succeeds. Fails after a minute.
eventually() {
  local end=$((SECONDS + 60))
  until "$@"; do
    ((SECONDS < end)) || { echo "timed out after a minute: $*" >&2 && return 1; }
    sleep 0.1
  done
}

# free_ports COUNT: prints COUNT free loopback ports on one line.
free_ports() {
  python3 -c 'import socket, sys
sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(int(sys.argv[1]))]
print(*(s.getsockname()[1] for s in sockets))' "$1"
}

# maven_jars GROUP:ARTIFACT:VERSION...: downloads the artifacts and their dependencies into lib/.
maven_jars() {
  local coordinates group artifact version dependencies=
  for coordinates in "$@"; do
    IFS=: read -r group artifact version <<<"$coordinates"
    dependencies+="<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version></dependency>"
  done
  cat >pom.xml <<END
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>findings</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>$dependencies</dependencies>
</project>
END
  mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib >maven.log 2>&1 ||
    { cat maven.log >&2 && return 1; }
}

# npm_packages NAME@VERSION...: installs the packages into node_modules/.
npm_packages() {
  npm install --silent --no-fund --no-audit --no-save "$@" >npm.log 2>&1 || { cat npm.log >&2 && return 1; }
}

# expect ACTUAL: prints ACTUAL, and fails unless it equals the expected text, which is read from standard input.
expect() {
  local expected
  expected=$(cat)
  printf '%s\n' "$1"
  [[ $1 == "$expected" ]] || { printf 'The behavior has changed. Expected:\n%s\n' "$expected" >&2 && return 1; }
}

# debian_packages NAME=VERSION...: unpacks the packages into root/ without installing them.
debian_packages() {
  chmod 755 . # apt downloads as an unprivileged user, who needs access to this directory.
  apt-get -qq download "$@" 2>apt.log || { cat apt.log >&2 && return 1; }
  local package
  for package in ./*.deb; do
    dpkg -x "$package" root
  done
}

# start_haproxy SERVERS: starts HAProxy with configuration sections that are read from standard input. Also starts a DNS
# server that serves the records in the file "zone". The configuration can refer to that server as "resolvers names".
# Returns once HAProxy has resolved the addresses of at least SERVERS backend servers.
start_haproxy() {
  local names
  names=$(free_ports 1)
  debian_packages 'haproxy=2.6.12*' liblua5.3-0=5.3.6-2 libopentracing-c-wrapper0=1.1.3-3+b1 libopentracing1=1.6.0-4 \
    python3-dnslib=0.9.23-1
  PYTHONPATH=root/usr/lib/python3/dist-packages \
    python3 -m dnslib.zoneresolver --zone zone --address 127.0.0.1 --port "$names" >names.log 2>&1 &
  PROCESSES+=($!)
  {
    printf '%s\n' defaults 'mode http' 'timeout connect 5s' 'timeout client 5s' 'timeout server 5s' \
      'resolvers names' "nameserver names 127.0.0.1:$names"
    cat
  } >haproxy.cfg
  LD_LIBRARY_PATH=root/usr/lib/x86_64-linux-gnu root/usr/sbin/haproxy -db -f haproxy.cfg >haproxy.log 2>&1 &
  PROCESSES+=($!)
  eventually haproxy_has "$1" || { cat haproxy.log >&2 && return 1; }
}
haproxy_has() { (($(grep -c 'administratively READY' haproxy.log) >= $1)); }

# answers PORT: sends 24 HTTP requests to PORT, and prints each distinct response (status and body) with its count.
answers() {
  for _ in {1..24}; do
    curl -s -o answer -w '%{http_code} ' "http://127.0.0.1:$1/"
    grep -v '<' answer
  done | sort | uniq -c | sed -E 's/^ *([0-9]+)/\1 times/'
}

# start_etcd: starts a single-member etcd on a free loopback port, and sets ETCD to its URL. etcd is killed on exit.
start_etcd() {
  local client peer
  read -r client peer < <(free_ports 2)
  ETCD=http://127.0.0.1:$client
  root/usr/bin/etcd --data-dir etcd --listen-client-urls "$ETCD" --advertise-client-urls "$ETCD" \
    --listen-peer-urls "http://127.0.0.1:$peer" --initial-advertise-peer-urls "http://127.0.0.1:$peer" \
    --initial-cluster "default=http://127.0.0.1:$peer" >etcd.log 2>&1 &
  PROCESSES+=($!)
  eventually curl -s -o ready.json -m 1 "$ETCD/health" || { cat etcd.log >&2 && return 1; }
}

# etcd PATH JSON [CURL OPTIONS]: sends a request to etcd and prints the response. A streaming response is cut off after
# one second. The ids in the response header are removed, because they differ between runs.
etcd() {
  local method=$1 body=$2
  shift 2
  curl -s -m 1 "$@" "$ETCD/v3/$method" -d "$body" |
    sed -E 's/"(cluster_id|member_id|raft_term)":"[0-9]+",?//g; s/,\}/}/g' || [[ ${PIPESTATUS[0]} == 28 ]]
}
