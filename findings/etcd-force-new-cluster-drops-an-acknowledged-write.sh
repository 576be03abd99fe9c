#!/usr/bin/env bash
# This script kills both members of an etcd 3.4.23 cluster after three acknowledged writes, and restarts them from
# two copies of the data. A long batch interval keeps the writes out of the database file, as in the 100 ms after
# any write.
#
# Expected: --force-new-cluster changes only the member list, so both copies have the same keys.
# Observed: a normal start has all three writes, but --force-new-cluster drops the last one. The entry is in the log, but
# the commit index that covers it was not flushed, and the option discards all entries after the stored index.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages etcd-server=3.4.23-4+b4

read -r -a ports < <(free_ports 4)
url() { echo "http://127.0.0.1:${ports[$1]}"; }
ETCD=$(url 0)

# member NUMBER DIRECTORY [OPTION]
member() {
  root/usr/bin/etcd --name "m$1" --data-dir "$2" --{listen,advertise}-client-urls="$(url "$1")" \
    --{listen,initial-advertise}-peer-urls="$(url $(($1 + 2)))" --initial-cluster "m0=$(url 2),m1=$(url 3)" \
    --backend-batch-interval 1h "${@:3}" >>etcd.log 2>&1 &
  PROCESSES+=($!)
}
crash() { kill -9 "${PROCESSES[@]}" && wait && PROCESSES=(); } 2>kill.log
healthy() { curl -fs -o health.json -m 1 "$ETCD/health"; }
count() { eventually healthy && etcd kv/range '{"key":"AA==","range_end":"AA==","count_only":true}' | grep -o '"count":"[0-9]*"'; }

member 0 first && member 1 second
eventually healthy
for key in YQ== Yg== Yw==; do etcd kv/put "{\"key\":\"$key\"}" | grep -q revision; done
crash
cp -a first copy

member 0 first && member 1 second
normal=$(count)
crash
member 0 copy --force-new-cluster

expect "normal start: $normal
forced start: $(count)" <<'END'
normal start: "count":"3"
forced start: "count":"2"
END
