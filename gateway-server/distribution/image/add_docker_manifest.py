"""Adds the file manifest.json to an archive in the OCI image layout: add_docker_manifest.py ARCHIVE

Unless Docker uses containerd's image store, "docker load" reads only that file. It refers to the same blobs as
index.json, so the archive is then valid in both formats, like one that Docker 25 or later has saved.
"""

import io
import json
import sys
import tarfile
from typing import Any


def blob_path(descriptor: dict[str, Any]) -> str:
    return "blobs/" + descriptor["digest"].replace(":", "/")


def main(path: str) -> None:
    with tarfile.open(path) as archive:
        index = archive.getmember("index.json")
        (image,) = json.load(archive.extractfile(index))["manifests"]
        manifest = json.load(archive.extractfile(blob_path(image)))
    entry = {
        "Config": blob_path(manifest["config"]),
        "RepoTags": [image["annotations"]["org.opencontainers.image.ref.name"]],
        "Layers": [blob_path(layer) for layer in manifest["layers"]],
    }
    content = json.dumps([entry]).encode()
    member = tarfile.TarInfo("manifest.json")
    member.size, member.mtime = len(content), index.mtime
    with tarfile.open(path, "a") as archive:
        archive.addfile(member, io.BytesIO(content))


if __name__ == "__main__":
    main(*sys.argv[1:])
