# Settings for the exporters of these examples. In production, give the same file to the sidecars and the central exporter.
resources:
  digest: { kind: try, page-on: overruns } # a copy that finds the lock held is meant to skip its run
  outbox: { kind: leader } # held for as long as the process lives
