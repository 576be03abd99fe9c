#!/usr/bin/env bash
# This script tests the state in which Helm 4.2.0 leaves a release when a hook fails. It needs micromamba.
#
# Expected: after a failed pre-rollback hook, the new revision is "failed", as it is after a failed pre-upgrade hook.
# Observed: the revision stays "pending-rollback", and later upgrades report that another operation is in progress.
# Workaround: roll back to the revision that is still deployed.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
micromamba create -q -y -p "$PWD/env" -c conda-forge --override-channels kubernetes-server=1.34.3 \
  kubernetes-helm=4.2.0 >conda.log 2>&1 || { cat conda.log >&2 && exit 1; }
debian_packages etcd-server=3.4.23-4+b4
start_etcd
port=$(free_ports 1)
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=api -addext subjectAltName=IP:127.0.0.1 \
  -keyout key.pem -out cert.pem 2>openssl.log
export HOME=$PWD KUBECONFIG=/dev/null HELM_KUBEAPISERVER=https://127.0.0.1:$port HELM_KUBECAFILE=cert.pem
HELM_KUBETOKEN=$(openssl rand -hex 16) && export HELM_KUBETOKEN
echo "$HELM_KUBETOKEN,admin,admin,system:masters" >tokens.csv
env/bin/kube-apiserver "--etcd-servers=$ETCD" "--secure-port=$port" --bind-address=127.0.0.1 \
  --advertise-address=127.0.0.1 --endpoint-reconciler-type=none \
  --tls-cert-file=cert.pem --tls-private-key-file=key.pem \
  --token-auth-file=tokens.csv --service-cluster-ip-range=10.96.0.0/24 --service-account-issuer=https://example.org \
  --service-account-key-file=key.pem --service-account-signing-key-file=key.pem >api.log 2>&1 &
PROCESSES=($! "${PROCESSES[@]}") # The API server must stop before etcd.

mkdir -p chart/templates
printf '%s\n' 'apiVersion: v2' 'name: chart' 'version: 1.0.0' >chart/Chart.yaml
# No kubelet runs the hook's pod, so the hook times out.
cat >chart/templates/hook.yaml <<'END'
{{- if .Values.hook }}
apiVersion: batch/v1
kind: Job
metadata: {name: hook, annotations: {helm.sh/hook: "pre-upgrade,pre-rollback"}}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: hook, image: hook}]}}}
{{- end }}
END
helm() { env/bin/helm "$@" >helm.log 2>&1; }
last_status() { env/bin/helm history release | awk 'END { print $7 }'; }

eventually helm install release chart
expect "$(
  helm upgrade release chart --set hook=true --timeout 2s || echo "upgrade: $(last_status)"
  helm rollback release 2 --timeout 2s || echo "rollback: $(last_status)"
  helm upgrade release chart --set hook=false || cat helm.log
  helm rollback release 1 && helm upgrade release chart --set hook=false && echo "workaround: $(last_status)"
)" <<'END'
upgrade: failed
rollback: pending-rollback
Error: UPGRADE FAILED: another operation (install/upgrade/rollback) is in progress
workaround: deployed
END
