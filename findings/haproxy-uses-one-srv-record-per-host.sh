#!/usr/bin/env bash
# This script tests how HAProxy 2.6.12 builds a backend from DNS SRV records ("server-template ... _raft._tcp.test
# resolvers ...") when three nodes run on the same host, on different ports.
#
# Expected: a record consists of a host and a port, so three records with different ports become three servers.
# Observed: HAProxy assigns the host's IP address to only one of the three servers, even though their ports differ. The
# other two servers get no address, and HAProxy's log does not mention them.
# Workaround: set "resolve-opts allow-dup-ip", which exists for this purpose.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

read -r plain allowed one two three < <(free_ports 5)
cat >zone <<END
\$ORIGIN test.
\$TTL 60
host IN A 127.0.0.1
_raft._tcp IN SRV 0 1 $one host.test.
_raft._tcp IN SRV 0 1 $two host.test.
_raft._tcp IN SRV 0 1 $three host.test.
END
template='server-template node 3 _raft._tcp.test resolvers names resolve-prefer ipv4 init-addr none'
start_haproxy 4 <<END
frontend nodes
  bind 127.0.0.1:$one,127.0.0.1:$two,127.0.0.1:$three
  http-request return status 200 content-type text/plain lf-string "%[dst_port]\n"
listen plain
  bind 127.0.0.1:$plain
  $template
listen allowed
  bind 127.0.0.1:$allowed
  $template resolve-opts allow-dup-ip
END
sleep 5 # Give HAProxy time for a few more DNS queries, in case it assigns the remaining addresses later.
expect "nodes that get calls: $(answers "$plain" | wc -l), with allow-dup-ip: $(answers "$allowed" | wc -l)" <<'END'
nodes that get calls: 1, with allow-dup-ip: 3
END
