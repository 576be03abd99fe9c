#!/usr/bin/env bash
# This script tests how the torchrun agent of torch 2.13.0 reacts to SIGTERM. It needs micromamba.
#
# Expected: the agent handles the signals in --signals-to-handle, which include SIGTERM by default, whenever they arrive.
# Observed: it installs its handlers only when it starts workers. While it waits for its first rendezvous, SIGTERM ends
# it at once, and no exit handler runs.
# Workaround: install a handler before the rendezvous begins.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
micromamba create -q -y -p "$PWD/env" -c conda-forge --override-channels python=3.11 pytorch-cpu=2.13.0 numpy=2.4.6 \
  >conda.log 2>&1 || { cat conda.log >&2 && exit 1; }
cat >agent.py <<'END'
import atexit, torch.distributed.run
atexit.register(lambda: open("cleaned", "w").close())
torch.distributed.run.main()
END
export TMPDIR=$PWD TORCH_DISABLE_SHARE_RDZV_TCP_STORE=1 # With a file as its store, the agent needs no server.

# terminate NODES FILE: starts one agent of a job with NODES agents, and sends it SIGTERM as soon as FILE exists.
terminate() {
  local status=0
  rm -f store started cleaned
  env/bin/python agent.py --nnodes "$1" --local-addr 127.0.0.1 --rdzv-backend c10d --rdzv-endpoint "$PWD/store" \
    --rdzv-conf store_type=file --no-python sh -c 'touch started; exec sleep 60' >agent.log 2>&1 &
  PROCESSES=($!)
  eventually test -e "$2" || { cat agent.log >&2 && return 1; }
  kill $!
  wait $! || status=$?
  PROCESSES=()
  echo "status $status, exit handler $([[ -e cleaned ]] && echo ran || echo skipped)"
}

terminate 1 started >running
terminate 2 store >waiting
expect "with a worker: $(<running)
while waiting: $(<waiting)" <<'END'
with a worker: status 1, exit handler ran
while waiting: status 143, exit handler skipped
END
