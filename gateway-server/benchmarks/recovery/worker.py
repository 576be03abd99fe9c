"""The training script of the recovery benchmark. Prints its events in the same form as node.py."""

import os
import threading
import time


def exit_with(agent):
    """Exits when the agent is gone. The benchmark simulates a lost machine, but kills only the agent."""
    while os.getppid() == agent:
        time.sleep(0.1)
    os._exit(1)


def train():
    import torch  # The import takes seconds, during which the agent may be killed.
    import torch.distributed as dist

    dist.init_process_group("gloo")
    dist.all_reduce(torch.ones(1))
    print(time.monotonic(), f"training in a world of {dist.get_world_size()} as rank {dist.get_rank()}", flush=True)
    while True:
        dist.all_reduce(torch.ones(1))
        time.sleep(0.2)


if __name__ == "__main__":
    threading.Thread(target=exit_with, args=(os.getppid(),), daemon=True).start()
    train()
