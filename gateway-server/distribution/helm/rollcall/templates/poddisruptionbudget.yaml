apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "rollcall.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "rollcall.labels" . | nindent 4 }}
spec:
  # These values let a node drain evict even the only gateway, or an unready one. That is safe, because Rollcall's nodes
  # keep their sessions while a gateway restarts.
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "rollcall.selectorLabels" . | nindent 6 }}
