#!/usr/bin/env bash
# This script tests how etcdctl 3.4.23 responds when a flag and its environment variable are both set.
#
# Expected: the flag takes precedence, as in most programs.
# Observed: etcdctl refuses the command, even if both have the same value. A script that passes --endpoints therefore
# fails in any environment that exports ETCDCTL_ENDPOINTS.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages etcd-client=3.4.23-4+b4

endpoint=127.0.0.1:$(free_ports 1)
output=$(ETCDCTL_ENDPOINTS=$endpoint root/usr/bin/etcdctl --endpoints="$endpoint" member list 2>&1) && status=0 || status=$?

expect "exit status $status: ${output#*pkg/flags: }" <<'END'
exit status 1: conflicting environment variable "ETCDCTL_ENDPOINTS" is shadowed by corresponding command-line flag (either unset environment variable or disable flag)
END
