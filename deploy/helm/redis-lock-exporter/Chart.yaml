apiVersion: v2
name: redis-lock-exporter
description: Makes lost Redis locks visible. An exporter for Prometheus, with alerts and dashboards.
type: application
version: 0.6.0
appVersion: 0.6.0
# A sidecar is an init container that keeps running.
kubeVersion: '>=1.29.0-0'
