# Settings for the exporters of these examples. In production, give the same file to the sidecars and the central exporter.
resources:
  # A copy that finds the lock held is meant to skip its run. For each further job, add a line such as `mail: *job`.
  digest: &job { kind: try }
  outbox: { kind: leader } # held for as long as the process lives
