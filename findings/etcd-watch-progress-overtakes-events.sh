#!/usr/bin/env bash
# This script tests the reply to a WatchProgressRequest in etcd 3.4.23, on a watch that resumes from an earlier revision
# and so has a backlog. It calls etcd's JSON gateway, which returns the same messages as the gRPC API.
#
# Expected: the reply means that all events up to its revision have been delivered, so a client can use it to prove that
# its cache is current, or to resume the watch later.
# Observed: the reply carries the store's current revision, 4, and arrives before the events of revisions 2 to 4. A client
# that trusts it considers a stale cache current, and loses those events if it reconnects at that moment.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages etcd-server=3.4.23-4+b4
start_etcd

key=$(printf node | base64)
for _ in 2 3 4; do
  etcd kv/put "{\"key\":\"$key\",\"value\":\"\"}" >put.json
done

# etcd sends backlogs on a 100 ms timer. If that timer fires between the two requests, the order is correct by chance.
overtakes() {
  etcd watch "{\"create_request\":{\"key\":\"$key\",\"start_revision\":\"2\"}} {\"progress_request\":{}}" |
    python3 -c 'import json, sys
for line in sys.stdin:
    result = json.loads(line)["result"]
    if "events" in result:
        print("events of revisions", *(event["kv"]["mod_revision"] for event in result["events"]))
    else:
        print("created" if result.get("created") else "progress", "at revision", result["header"]["revision"])' >watch.txt
  [[ $(tail -n 1 watch.txt) == events* ]]
}
eventually overtakes
expect "$(cat watch.txt)" <<'END'
created at revision 4
progress at revision 4
events of revisions 2 3 4
END
