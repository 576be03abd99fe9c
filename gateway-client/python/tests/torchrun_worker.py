"""The training script of test_torchrun.py: torchrun_worker.py DIRECTORY NAME

Trains on its own data until DIRECTORY/stop exists, and appends one line per step to DIRECTORY/NAME.steps. Checkpoints
are not shared, so each round continues from the checkpoint of its rank 0. Fails if DIRECTORY/NAME.fail exists.
"""

import hashlib
import json
import os
import sys
import time
from pathlib import Path

import torch
import torch.distributed as dist

MAX_STEPS = 10_000


def from_rank_0(value):
    tensor = torch.tensor([int(value)])
    dist.broadcast(tensor, 0)
    return int(tensor)


def main(directory, name):
    agent = os.getppid()
    dist.init_process_group("gloo")
    torch.manual_seed(os.getpid())
    inputs, model, step = torch.randn(32, 4), torch.nn.Linear(4, 1), 0
    checkpoint = directory / f"{name}.pt"
    if checkpoint.exists():
        step, weights = torch.load(checkpoint)
        model.load_state_dict(weights)
    step = from_rank_0(step)
    parallel = torch.nn.parallel.DistributedDataParallel(model)
    optimizer = torch.optim.SGD(parallel.parameters(), lr=0.001)
    while os.getppid() == agent and step < MAX_STEPS and not from_rank_0((directory / "stop").exists()):
        if (directory / f"{name}.fail").exists():
            raise RuntimeError("the test has asked this worker to fail")
        optimizer.zero_grad()
        torch.nn.functional.mse_loss(parallel(inputs), inputs.sum(1, keepdim=True)).backward()
        optimizer.step()
        step += 1
        torch.save((step, model.state_dict()), directory / f"{name}.tmp")
        os.replace(directory / f"{name}.tmp", checkpoint)
        digest = hashlib.sha256(repr([tensor.tolist() for tensor in model.parameters()]).encode()).hexdigest()
        record = {"step": step, "rank": dist.get_rank(), "size": dist.get_world_size(), "weights": digest}
        with open(directory / f"{name}.steps", "a", encoding="utf-8") as steps:
            print(json.dumps({**record, "world": os.environ["MASTER_PORT"]}), file=steps)
        time.sleep(0.1)
    if os.getppid() != agent:
        os._exit(1)  # The test has killed the agent, to simulate the loss of the host.
    dist.destroy_process_group()


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2])
