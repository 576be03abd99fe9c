"""The training script of the recovery benchmark. Prints its events in the same form as node.py."""

import os
import signal
import threading
import time


def exit_with(agent):
    """Exits when the agent is gone, because the benchmark kills only the agents when a scenario ends."""
    while os.getppid() == agent:
        time.sleep(0.1)
    os._exit(1)


def fail(_number, _frame):
    raise RuntimeError("the benchmark has asked this worker to fail")


def train():
    import torch  # The import takes seconds, during which the agent may be killed.
    import torch.distributed as dist

    dist.init_process_group("gloo")
    dist.all_reduce(torch.ones(1))
    world = f"a world of {dist.get_world_size()} as rank {dist.get_rank()}"
    print(time.monotonic(), f"training in {world} with PID {os.getpid()}", flush=True)
    while True:
        dist.all_reduce(torch.ones(1))
        time.sleep(0.1)


if __name__ == "__main__":
    signal.signal(signal.SIGUSR1, fail)
    threading.Thread(target=exit_with, args=(os.getppid(),), daemon=True).start()
    train()
