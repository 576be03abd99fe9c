#!/usr/bin/env bash
# This script tests how etcd 3.4.23 handles an "authorization" header when authentication is disabled. It calls etcd's
# JSON gateway, which forwards the header to the gRPC API.
#
# Expected: a server without authentication ignores the "authorization" header. This matters to a client that attaches
# an unrelated token to every call, for example through an interceptor that all of its channels share.
# Observed: although authentication is disabled, etcd treats any value of the header as an etcd token. It refuses
# reads, writes and lease requests with UNAUTHENTICATED.
# Workaround: do not install the interceptor on the channel to etcd.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages etcd-server=3.4.23-4+b4
start_etcd

foreign='Authorization: Bearer of-another-issuer'
expect "without: $(etcd kv/put '{"key":"YQ==","value":"MQ=="}')
put: $(etcd kv/put '{"key":"YQ==","value":"MQ=="}' -H "$foreign")
range: $(etcd kv/range '{"key":"YQ=="}' -H "$foreign")
lease: $(etcd lease/grant '{"ID":"7","TTL":"60"}' -H "$foreign")" <<'END'
without: {"header":{"revision":"2"}}
put: {"error":"etcdserver: invalid auth token","message":"etcdserver: invalid auth token","code":16}
range: {"error":"etcdserver: invalid auth token","message":"etcdserver: invalid auth token","code":16}
lease: {"error":"etcdserver: invalid auth token","message":"etcdserver: invalid auth token","code":16}
END
