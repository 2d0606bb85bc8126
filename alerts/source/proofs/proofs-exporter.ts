import {
  APPLICATION,
  AT_RESOURCE,
  AT_STORE,
  counter,
  during,
  fault,
  gauge,
  type Line,
  ONSET,
  once,
  TARGET,
} from './lines.js';
import type { Proof } from './proof.js';

const WARNING = { severity: 'warning', page: 'false', signal: 'state' };

/** Alerts on the exporter itself, so that missing data does not appear healthy. */
export const EXPORTER_PROOFS: readonly Proof[] = [
  eventsMissing(),
  unsureHolders(),
  incomplete({
    alert: 'EventsDropped',
    counter: 'redis_lock_exporter_producer_dropped_total',
    more: { reason: 'queue_full' },
    notYet: 73,
    firesAt: 76,
    says: 'clients dropped events (reason queue_full). Counts of this time are too low, losses among them.',
    silent: {
      'clients that ended with a full queue': [
        counter(
          'redis_lock_exporter_producer_dropped_total',
          { ...TARGET, reason: 'shutdown' },
          fault(0, 50),
        ),
      ],
    },
  }),
  incomplete({
    alert: 'EventsRejected',
    counter: 'redis_lock_exporter_events_rejected_total',
    more: { reason: 'missing_field' },
    notYet: 73,
    firesAt: 76,
    says: 'events were refused (reason missing_field). An emitter of another version, or one written by hand, has a fault.',
  }),
  incomplete({
    alert: 'SeqGaps',
    counter: 'redis_lock_exporter_seq_gaps_total',
    notYet: 78,
    firesAt: 81,
    says: 'batches never arrived although their client kept sending.',
  }),
  incomplete({
    alert: 'LabelOverflow',
    counter: 'redis_lock_exporter_label_overflow_total',
    more: { label: 'resource' },
    notYet: 83,
    firesAt: 86,
    says: 'events or sampled resources were counted under "__other__" or a shortened name (label resource). Resources without series of their own are not alerted on by name.',
  }),
  reloadFailed(),
  findingsNotSaved(),
  exporterDown(),
  exporterAbsent(),
  centralAbsent(),
];

interface Incomplete extends Pick<Proof, 'alert' | 'notYet' | 'firesAt' | 'says'> {
  counter: string;
  more?: Readonly<Record<string, string>>;
  silent?: Proof['silent'];
}

function incomplete({ counter: metric, more = {}, silent = {}, ...given }: Incomplete): Proof {
  const line = (growth: (now: number) => number) => counter(metric, { ...TARGET, ...more }, growth);
  return {
    ...given,
    why: 'Once is enough; it stays visible for half an hour.',
    lines: [line(once())],
    stillAt: 97,
    goneAt: 103,
    labels: { ...WARNING, subject: 'events', ...more },
    scope: 'job',
    silent: { 'nothing new': [line(() => 0)], ...silent },
  };
}

function eventsMissing(): Proof {
  const missing = (reason: string, at = AT_RESOURCE, until = Infinity) =>
    during(
      gauge('redis_lock_missing_events_info', { ...at, reason }, () => 1),
      (now) => now >= ONSET && now < until,
    );
  const atSidecar = { ...AT_RESOURCE, instance: 'sidecar' };
  const sidecar = (until = Infinity) =>
    during(
      gauge('redis_lock_store_info', { ...AT_STORE, instance: 'sidecar', mode: 'held' }, () => 1),
      (now) => now < until,
    );
  const calls = (more: Record<string, string>, growth = (_now: number) => 1) =>
    counter('redis_lock_acquire_total', { ...atSidecar, mode: 'wait', ...more }, growth);
  const holders = (count: number) => gauge('redis_lock_holders', atSidecar, () => count);
  const earlier = (more: Record<string, string>) => calls(more, (now) => (now < ONSET - 10 ? 1 : 0));
  const notHere = [missing('not_here'), sidecar()];
  return {
    alert: 'EventsMissing',
    why: 'Batches are refused from minute 70 on.',
    lines: [missing('unauthorized', AT_STORE)],
    notYet: 88,
    firesAt: 91,
    labels: { ...WARNING, subject: 'events' },
    scope: 'store',
    says: 'for 20m or longer, a lock client has reached no exporter: batches refused as unauthorized. Its failing calls and overlaps would not be seen.',
    silent: {
      'the token is corrected after a quarter of an hour': [missing('unauthorized', AT_STORE, ONSET + 15)],
      'a sidecar gets the calls': [...notHere, calls({})],
      'a sidecar in another namespace gets the calls': [...notHere, calls({ namespace: 'shop' })],
      'a sidecar knows the one long hold': [...notHere, holders(1)],
      'the client has its own name for the resource': [...notHere, calls({ resource: 'own' })],
      'only another store has had calls of that name': [
        ...notHere,
        calls({ resource: 'own' }),
        earlier({ store: 'other' }),
      ],
      'the other exporter is not ours': [
        missing('not_here'),
        gauge('redis_lock_store_info', { ...AT_STORE, mode: 'sweep' }, () => 1),
      ],
      'the last reported call is remembered for longer than its hold is missed': [
        missing('not_here', AT_RESOURCE, ONSET + 22),
        sidecar(),
        calls({}, (now) => (now <= ONSET - 4 ? 1 : 0)),
      ],
      'the exporter has overlooked a sidecar': [missing('not_arriving'), sidecar()],
      'the sidecar of a job has gone': [missing('not_arriving'), sidecar(ONSET - 10)],
    },
    skip: { traffic: 'it looks at a state, not at traffic' },
    alsoFires: {
      'a sidecar refuses batches': [missing('wrong_store', AT_STORE), sidecar(), calls({ resource: 'own' })],
      'the only exporter gets no reports': [missing('not_arriving')],
      'no sidecar gets the reports': [...notHere, holders(0)],
      'only another service reaches its sidecar': [...notHere, calls({ resource: 'cart' }), earlier({})],
      'only another store gets calls': [...notHere, calls({ store: 'other' })],
      'the calls are counted from Redis': [...notHere, calls({ mode: 'unknown' })],
      'the sidecar got calls until a deploy': [...notHere, earlier({})],
    },
  };
}

function unsureHolders(): Proof {
  const shares = (holders: number, unsure: number): Line[] => [
    gauge('redis_lock_holders', AT_RESOURCE, () => holders),
    gauge('redis_lock_unsure_holders', AT_RESOURCE, fault(0, unsure)),
  ];
  return {
    alert: 'UnsureHolders',
    why: 'Five holds are the floor; 0.55 of them (11 %) are unsure from minute 70 on.',
    lines: shares(5, 0.55),
    notYet: 85,
    firesAt: 88,
    labels: { ...WARNING, subject: 'events' },
    scope: 'store',
    says: 'nothing can be said about 11% of the holds: their clients did not send their full list since a restart or a gap.',
    silent: { 'exactly one in ten': shares(100, 10), 'four holds, all unsure': shares(4, 4) },
    skip: { traffic: 'it looks at a state, not at traffic' },
  };
}

function reloadFailed(): Proof {
  const reload = (value: (now: number) => number, labels = TARGET) =>
    gauge('redis_lock_exporter_config_last_reload_successful', labels, value);
  return {
    alert: 'ReloadFailed',
    why: 'A reload fails in minute 70: no success in the window from minute 72 on, for 10 minutes. One succeeds in minute 100.',
    lines: [reload(fault(1, 0, 100))],
    notYet: 80,
    firesAt: 83,
    stillAt: 99,
    goneAt: 100,
    labels: { ...WARNING, subject: 'exporter' },
    scope: 'instance',
    says: 'the last reload failed, so the old settings are still in force. Stores that were added are not monitored, and the exporter may not start again with these settings.',
    silent: { 'settings that are fixed within eight minutes': [reload(fault(1, 0, 78))] },
    alsoFires: {
      'another exporter took its settings': [
        reload(fault(1, 0)),
        reload(() => 1, { ...TARGET, instance: '10.0.0.2:9722' }),
      ],
    },
    skip: { traffic: 'it looks at a state', restart: 'an exporter that has started has valid settings' },
  };
}

function findingsNotSaved(): Proof {
  const state = (reason: string) =>
    gauge('redis_lock_state_file_up', { ...AT_STORE, reason }, () => Number(reason === 'ok'));
  const full = (end: number) => [
    during(state('disk_full'), (now) => now >= ONSET && now < end),
    during(state('ok'), (now) => now < ONSET || now >= end),
  ];
  return {
    alert: 'FindingsNotSaved',
    why: 'The disk is full from minute 70 to 99. The alert waits for 10 minutes.',
    lines: full(100),
    notYet: 79,
    firesAt: 81,
    stillAt: 99,
    goneAt: 102,
    labels: { ...WARNING, subject: 'exporter', reason: 'disk_full', instance: '10.0.0.1:9722' },
    scope: 'store',
    says: 'the exporter 10.0.0.1:9722 cannot save findings in --state-dir (disk_full), so a restart would forget them. Locks are still monitored.',
    silent: { 'full for seven minutes': full(77) },
    skip: { traffic: 'it looks at a state' },
  };
}

function exporterDown(): Proof {
  const up = (labels: Readonly<Record<string, string>>) => gauge('up', { ...TARGET, ...labels }, fault(1, 0));
  return {
    alert: 'ExporterDown',
    why: 'The last good scrape was in minute 69: none in the window from minute 72 on, for 5 minutes.',
    lines: [up({})],
    notYet: 75,
    firesAt: 78,
    labels: { ...WARNING, subject: 'exporter' },
    scope: 'instance',
    says: 'Prometheus has not reached it for 7m or longer. Its locks are not monitored; the applications are not affected.',
    silent: {
      'an application of the same job': [up(APPLICATION)],
      'a target of another job': [up({ job: 'node' })],
      'every second scrape fails': [gauge('up', TARGET, (now) => now % 2)],
    },
    skip: {
      gap: 'a failed scrape is what it looks for',
      traffic: 'it looks at a state',
      restart: 'a restart is a failed scrape',
    },
  };
}

function exporterAbsent(): Proof {
  const gone: Line = {
    metric: 'up',
    labels: TARGET,
    values: gauge('up', TARGET, () => 1).values.map((value, now) =>
      now < ONSET ? value : now === ONSET ? 'stale' : '_',
    ),
  };
  return {
    alert: 'ExporterAbsent',
    why: 'The only target vanishes in minute 70: unseen for 5 minutes, then for 10.',
    lines: [gone, { ...gauge('up', { ...TARGET, job: 'node' }, () => 1) }],
    notYet: 83,
    firesAt: 87,
    labels: { ...WARNING, subject: 'exporter' },
    scope: 'job',
    says: 'this job has no exporter among its targets: service discovery lost it, or it was never set up. No lock is monitored, and no client is heard.',
    alsoFires: { 'only applications are left': [gone, gauge('up', { ...TARGET, ...APPLICATION }, () => 1)] },
    silent: { 'a target that is down': [gauge('up', TARGET, () => 0)] },
    skip: {
      gap: 'up has no gaps: Prometheus writes it itself',
      restart: 'likewise',
      traffic: 'likewise',
      cluster: 'absent keeps only the labels it asks for',
    },
  };
}

function centralAbsent(): Proof {
  const pod = (instance: string, mode: string, there: (now: number) => boolean = () => true): Line[] =>
    [
      gauge('redis_lock_store_info', { ...AT_STORE, instance, mode }, () => 1),
      gauge('up', { ...TARGET, instance }, () => 1),
    ].map((line) => during(line, there));
  const before = (now: number) => now < ONSET;
  const [sidecar, gone] = [pod('web-1', 'held'), pod('central-1', 'sweep', before)];
  const down = (instance: string) => gauge('up', { ...TARGET, instance }, fault(1, 0));
  const dayLater = ONSET + 24 * 60;
  return {
    alert: 'ExporterAbsent',
    variant: 'central',
    why: 'The central exporter vanishes in minute 70, and a sidecar stays: unseen for 5 minutes, then for 10. It is missed for a day.',
    lines: [...sidecar.map((line) => ({ ...line, values: Array(dayLater + 10).fill(1) })), ...gone],
    notYet: 83,
    firesAt: 87,
    stillAt: dayLater - 5,
    goneAt: dayLater + 5,
    labels: { ...WARNING, subject: 'exporter', missing: 'central' },
    scope: 'store',
    says: 'its central exporter is no longer among the targets. Nobody scans this Redis or reads its loss notes, so a lock that is lost by a pod that then dies does not page.',
    alsoFires: {
      'another sidecar is down': [...sidecar, ...gone, down('web-2')],
      'another job has a target of its name, which is down': [
        ...sidecar,
        ...gone,
        gauge('up', { ...TARGET, job: 'node', instance: 'central-1' }, () => 0),
      ],
    },
    silent: {
      'there never was a central exporter': sidecar,
      'an upgrade replaces it within ten minutes': [
        ...sidecar,
        ...gone,
        ...pod('central-2', 'sweep', (now) => now >= ONSET + 10),
      ],
      'a sidecar leaves in a scale-down': [
        ...sidecar,
        ...pod('central-1', 'sweep'),
        ...pod('web-2', 'held', before),
      ],
      'it is still a target, and down': [...sidecar, ...gone.slice(0, 1), down('central-1')],
      'its store is no longer monitored at all': [...sidecar.slice(1), ...gone],
    },
    skip: { traffic: 'it looks at a state' },
  };
}
