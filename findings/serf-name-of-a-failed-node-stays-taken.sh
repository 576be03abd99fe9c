#!/usr/bin/env bash
# This script tests "serf join" in serf 0.9.4. A node fails, and then restarts with the same name at a different
# address, as a container typically does.
#
# Expected: the name can be reused once the other members have declared the node failed. At the latest, the name can be
# reused after "serf force-leave", the command for removing failed nodes.
# Observed: "serf join" reports success, and the restarted node lists every member as alive. However, the other members
# reject the node because of a name conflict, and keep listing the node's old address. Only the other members log the
# conflict. force-leave changes the node's status from "failed" to "left", but does not free the name. The other members
# finally accept the node after half a minute with -profile=local (used here), or after a minute with the default
# profile.
# Workaround: instead of relying on "serf join", wait until another member lists the node's new address.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
debian_packages serf=0.9.4~ds1-1+b13

read -r seed seed_rpc old old_rpc new new_rpc < <(free_ports 6)
serf() { root/usr/bin/serf "$1" -rpc-addr="127.0.0.1:$2" "${@:3}"; }

# agent NAME PORT RPC-PORT: starts a serf agent.
agent() {
  root/usr/bin/serf agent -node="$1" -bind="127.0.0.1:$2" -rpc-addr="127.0.0.1:$3" -profile=local >"$2.log" 2>&1 &
  PROCESSES+=($!)
  eventually serf info "$3" >info.log 2>&1
}

# conflicts: prints the number of name conflicts logged by the seed (the agent that the node joins).
conflicts() { grep -c "Name conflict for 'node'" "$seed.log" || true; }

# more_than COUNT: succeeds if the seed agent has logged more than COUNT name conflicts.
more_than() { (($(conflicts) > $1)); }

# listed: prints the node's status and address, as shown in the seed agent's member list.
listed() { serf members "$seed_rpc" -name=node | sed -E "s/:$old /:OLD /; s/:$new /:NEW /" | awk '{print $3, $2}'; }
is() { [[ $(listed) == "$1" ]]; }

agent seed "$seed" "$seed_rpc"
agent node "$old" "$old_rpc"
serf join "$old_rpc" "127.0.0.1:$seed" >join.log
eventually is 'alive 127.0.0.1:OLD'
kill -9 "${PROCESSES[-1]}"
{ wait "${PROCESSES[-1]}" || true; } 2>killed.log # Hides the shell's "Killed" message.
eventually is 'failed 127.0.0.1:OLD'

agent node "$new" "$new_rpc"
joined=$(serf join "$new_rpc" "127.0.0.1:$seed")
eventually more_than 0
seen="join: $joined
listed: $(listed)"
serf force-leave "$seed_rpc" node
before=$(conflicts)
serf join "$new_rpc" "127.0.0.1:$seed" >join.log
eventually more_than "$before"
seen+="
after force-leave and another join: $(listed)"
eventually is 'alive 127.0.0.1:NEW'
expect "$seen
in the end: $(listed)" <<'END'
join: Successfully joined cluster by contacting 1 nodes.
listed: failed 127.0.0.1:OLD
after force-leave and another join: left 127.0.0.1:OLD
in the end: alive 127.0.0.1:NEW
END
