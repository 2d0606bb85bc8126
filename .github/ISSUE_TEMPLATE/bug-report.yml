name: Bug report
description: A false alert, a missed loss, a wrong number, or another fault
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Remove passwords and confidential names from what you paste. Do not paste the output of `MONITOR`, which has your data.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Name the alert, verdict or metric.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of the exporter (`--version`), of Redis or Valkey, and of your lock library. Mention Sentinel, Cluster or a hosted Redis.
    validations:
      required: true
  - type: textarea
    id: settings
    attributes:
      label: Settings
      description: Add `--print-config` to the exporter's command, and paste the output. It masks secrets.
      render: yaml
  - type: markdown
    attributes:
      value: If an alert, a verdict or a number was wrong, the next answers let us repeat your case in the simulation. Choose the nearest answer.
  - type: dropdown
    id: use
    attributes:
      label: How is the lock used?
      options:
        - Callers wait for it (mutex)
        - Callers give up at once (try-lock)
        - Every instance starts a frequent job, and one gets it (one-of-n)
        - One process leads, and the others stand by (leader)
        - It is left to expire (throttle)
        - One process takes it, and another releases it (marker)
        - A job runs about once a day (nightly)
        - Some holds take far longer than others (varied)
        - Something else, or I do not know
  - type: dropdown
    id: recipe
    attributes:
      label: How is it taken and released?
      options:
        - A random token and a script, as in redis-py (token)
        - A random token, a script and default retries, as in redlock (retries)
        - Redisson with a lease (redisson)
        - Redisson with its watchdog (watchdog)
        - A script, and a token that repeats (host-pid)
        - GET, then DEL (get-del)
        - WATCH, then DEL (watch-del)
        - Only DEL (plain-del)
        - A late holder does not release, as in Celery's recipe (silent-if-late)
        - The lock client of this project (our-client)
        - Something else, or I do not know
  - type: dropdown
    id: connections
    attributes:
      label: How does the application connect?
      options:
        - One connection for each thread (per-holder)
        - A pool (pool)
        - One connection for each process (per-process)
        - A new connection for each request (per-request)
        - Through a proxy that shares connections (proxy)
        - Something else, or I do not know
  - type: dropdown
    id: redis
    attributes:
      label: What else does this Redis do?
      options:
        - Little besides locks (quiet)
        - Thousands of commands a second (many-commands)
        - It gets a MB or more of values a second (many-bytes)
        - It is a full cache that evicts keys (full-cache)
        - It refuses MONITOR (no-monitor)
        - Something else, or I do not know
  - type: dropdown
    id: incident
    attributes:
      label: What really happened?
      options:
        - Nothing unusual (none)
        - A deploy (deploy)
        - A holder died (killed)
        - A holder worked beyond its lease (late)
        - Somebody deleted a held lock (forced)
        - A holder hung, and kept its lock (hang)
        - The lock of a dead holder stayed (left-over)
        - The exporter restarted (restart)
        - Something else, or I do not know
  - type: textarea
    id: times
    attributes:
      label: Times and rates
      description: The lease, the usual hold time, and holds a minute. How long after the exporter's start did it happen, and had it happened before? How late was the holder? Do other services connect for each request?
  - type: textarea
    id: output
    attributes:
      label: What the exporter showed
      description: The output of `redis-lock-exporter findings` and of `findings ID --timeline`, and the log around that time.
      render: text
