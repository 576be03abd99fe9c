apiVersion: v2
name: rollcall
description: A multi-tenant gateway for node discovery. Runs one gateway on a volume, or several on an external etcd.
type: application
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
