"""Makes changes to the file system durable."""

import os
from pathlib import Path


def sync_directory(directory: Path) -> None:
    """Makes the creation, renaming and deletion of the directory's entries durable."""
    if os.name == "posix":  # Windows cannot open a directory.
        descriptor = os.open(directory, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)
