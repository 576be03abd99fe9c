#!/usr/bin/env bash
# This script tests how LeaseKeepAlive and LeaseTimeToLive in etcd 3.4.23 respond when the lease does not exist. It
# calls etcd's JSON gateway, which returns the same messages as the gRPC API.
#
# Expected: if a lease has expired or never existed, LeaseKeepAlive fails with NOT_FOUND, just as LeaseRevoke does.
# Observed: LeaseKeepAlive returns a normal response that echoes the lease ID. The only sign that the lease does not
# exist is a TTL of 0, which the JSON omits. A client that treats any response as success keeps relying on an expired
# lease. LeaseTimeToLive returns TTL -1 instead, so the three methods report a missing lease in three different ways.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages etcd-server=3.4.23-4+b4
start_etcd

expect "keep alive: $(etcd lease/keepalive '{"ID":"12345"}')
time to live: $(etcd lease/timetolive '{"ID":"12345"}')
revoke: $(etcd lease/revoke '{"ID":"12345"}')" <<'END'
keep alive: {"result":{"header":{"revision":"1"},"ID":"12345"}}
time to live: {"header":{"revision":"1"},"ID":"12345","TTL":"-1"}
revoke: {"error":"etcdserver: requested lease not found","message":"etcdserver: requested lease not found","code":5}
END
