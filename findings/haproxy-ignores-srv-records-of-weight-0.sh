#!/usr/bin/env bash
# This script tests how HAProxy 2.6.12 applies the weights and priorities of DNS SRV records, when it builds a backend
# from those records ("server-template ... _raft._tcp.test resolvers ...").
#
# Expected: servers whose records all have weight 0 share requests evenly. (RFC 2782 recommends weight 0 when no
# weighting is needed.) Servers with weights 10 and 200 receive requests in the ratio 1:20. A lower-priority server
# receives no requests while a higher-priority server is available.
# Observed: weight 0 means no traffic. If all records have weight 0, every request gets 503, although the log reports
# each server as up. Weights from 1 to 256 are equivalent, because HAProxy divides them by 256. Priority is ignored, so
# a backup server with a high weight receives the most requests.
# Workaround: use multiples of 256 as weights, and list no backup servers under the name that HAProxy resolves.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

read -r even mixed node < <(free_ports 3)
cat >zone <<END
\$ORIGIN test.
\$TTL 60
a IN A 127.0.0.2
b IN A 127.0.0.3
c IN A 127.0.0.4
_even._tcp IN SRV 0 0 $node a.test.
_even._tcp IN SRV 0 0 $node b.test.
_mixed._tcp IN SRV 0 10 $node a.test.
_mixed._tcp IN SRV 0 200 $node b.test.
_mixed._tcp IN SRV 1 512 $node c.test.
END
start_haproxy 5 <<END
frontend nodes
  bind 127.0.0.2:$node,127.0.0.3:$node,127.0.0.4:$node
  http-request return status 200 content-type text/plain lf-string "%[dst]\n"
listen even
  bind 127.0.0.1:$even
  server-template node 2 _even._tcp.test resolvers names resolve-prefer ipv4 init-addr none
listen mixed
  bind 127.0.0.1:$mixed
  server-template node 3 _mixed._tcp.test resolvers names resolve-prefer ipv4 init-addr none
END
expect "weights 0 and 0:
$(answers "$even")
weights 10, 200 and, at a lower priority, 512:
$(answers "$mixed")" <<'END'
weights 0 and 0:
24 times 503 No server is available to handle this request.
weights 10, 200 and, at a lower priority, 512:
6 times 200 127.0.0.2
6 times 200 127.0.0.3
12 times 200 127.0.0.4
END
