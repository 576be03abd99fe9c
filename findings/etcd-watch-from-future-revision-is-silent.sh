#!/usr/bin/env bash
# This script tests how Watch in etcd 3.4.23 handles a start_revision that the store has not reached yet. It calls
# etcd's JSON gateway, which returns the same messages as the gRPC API.
#
# Expected: the watch is refused, just as Range refuses a future revision ("required revision is a future revision").
# Observed: the watch is created, and silently skips all changes until the store reaches that revision. If etcd is
# restored from a backup, a client that resumes its earlier watch therefore receives nothing. The only sign is that the
# revision in the "created" response is lower than the requested start revision.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages etcd-server=3.4.23-4+b4
start_etcd

key=$(printf node | base64)
etcd kv/put "{\"key\":\"$key\",\"value\":\"\"}" >put.json
etcd watch "{\"create_request\":{\"key\":\"$key\",\"start_revision\":\"100\"}}" >watch.json &
watch=$!
sleep 0.3
etcd kv/put "{\"key\":\"$key\",\"value\":\"\"}" >put.json
wait "$watch"
expect "range at 100: $(etcd kv/range "{\"key\":\"$key\",\"revision\":\"100\"}")
watch from 100, while revision 3 is written: $(cat watch.json)" <<'END'
range at 100: {"error":"etcdserver: mvcc: required revision is a future revision","message":"etcdserver: mvcc: required revision is a future revision","code":11}
watch from 100, while revision 3 is written: {"result":{"header":{"revision":"2"},"created":true}}
END
