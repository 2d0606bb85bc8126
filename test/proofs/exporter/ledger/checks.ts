// Compares what one run of an exporter found with the truth, and with the reports that reached it.
import { expect } from 'vitest';
import type { Finding } from '../../../../exporter/findings/finding.js';
import { HOLDS_PER_LOCK } from '../../../../exporter/sources/client/hold-table.js';
import { START_MS } from '../../../simulation/clock.js';
import { makeFindings } from '../../../unit/exporter/findings/make-findings.js';
import type { Knowledge, Run } from './run.js';
import { othersOf, type TrueHold } from './truth.js';
import type { World } from './world.js';

/** A grant in the last millisecond before an end is not claimed. */
const MARGIN_MS = 2;

export const CHECKS: Record<string, (run: Run, world: World) => void> = {
  'nothing is reported twice'({ found }) {
    const names = found
      .filter(({ finding }) => finding.kind !== 'overlap_other')
      .map(({ finding }) => `${finding.kind} ${ownerOf(finding)} ${stageOf(finding)}`);
    expect(names).toEqual([...new Set(names)]);
  },

  'no overlap is invented'(run, world) {
    for (const { finding, hold } of foundOf(run, world, 'overlap')) {
      expect(othersOf(hold, world.holds), `others of ${hold.owner}`).not.toHaveLength(0);
      world.met.add(`overlap proven by ${finding.provenBy}`);
    }
  },

  'every provable overlap is found'(run, world) {
    const found = foundOf(run, world, 'overlap').map(({ hold }) => hold.owner);
    for (const hold of knownHolds(world)) if (isProven(hold, run, world)) expect(found).toContain(hold.owner);
  },

  'an exact length runs from the first other grant that was reported to the end of the work'(run, world) {
    for (const { finding, hold, atMs } of foundOf(run, world, 'overlap_end')) {
      const { approximate, lengthMs, fromUs = 0, untilUs = 0, serverId } = finding;
      expect(lengthMs).toBeGreaterThanOrEqual(0);
      if (world.story.ids !== 'known') expect(approximate).toBe(true);
      world.met.add(approximate ? 'approximate length' : 'exact length');
      if (approximate) continue;
      expect(lengthMs).toBeCloseTo((untilUs - fromUs) / 1000, 3);
      expectEndOfWork(hold, run, timeOf(world, serverId, untilUs), world);
      // A grant in the batch that caused the finding may count or not.
      const firsts = [atMs - 1, atMs].map(
        (byMs) => reportedOthers(hold, run, world, serverId, byMs)[0]?.grantUs,
      );
      expect(firsts).toContain(fromUs);
    }
  },

  'the suspect window begins with the first other holder, and names nobody else'(run, world) {
    const findings = makeFindings();
    for (const { finding, atMs } of run.found) findings.add(finding, atMs);
    for (const shown of findings.shown().filter(({ kind }) => kind === 'overlap')) {
      const { serverId, suspectFromUs, suspectUntilUs, lengthMs, approximate } = shown;
      const hold = holdOf(world, shown.holder.owner);
      const others = othersOf(hold, world.holds);
      const named = shown.others.flatMap(({ owner }) => owner ?? []);
      expect(others.map(({ owner }) => owner)).toEqual(expect.arrayContaining(named));
      if (world.story.ids !== 'known' || serverId === null || suspectFromUs === null) continue;
      // A new master names the last grant by the clock of the old one. The window is then approximate.
      const grants = others.filter(
        ({ server }) => lengthMs === null || approximate || server.id === serverId,
      );
      expect(grants.map(({ grantUs }) => grantUs)).toContain(suspectFromUs);
      if (suspectUntilUs !== null) expectEndOfWork(hold, run, timeOf(world, serverId, suspectUntilUs), world);
      const known = hold.server.id === serverId ? provenOthers(hold, run, world) : [];
      expect(suspectFromUs).toBeLessThanOrEqual(known[0]?.grantUs ?? Infinity);
      expect(named.length + shown.moreOthers).toBeGreaterThanOrEqual(known.length);
      if (known.length > 1) world.met.add('several others');
    }
  },

  'a certain split brain has two servers, and two works that met'(run, world) {
    for (const { finding, hold } of foundOf(run, world, 'split_brain')) {
      const other = holdOf(world, finding.other.owner);
      if (!finding.certain) continue;
      expect(other.lock).toBe(hold.lock);
      expect(other.server.id).not.toBe(hold.server.id);
      expect(Math.min(hold.endMs, other.endMs)).toBeGreaterThan(Math.max(hold.grantMs, other.grantMs));
    }
  },

  'a ghost still worked, and did not know of its loss, when its key was read'(run, world) {
    for (const { finding, hold, heard } of foundOf(run, world, 'ghost_holder')) {
      const readMs = timeOf(world, finding.serverId, finding.seenUs);
      expect(Math.min(hold.endMs, hold.knewMs)).toBeGreaterThan(readMs - 1);
      const reading = run.readings.find(({ lock, atMs }) => lock === hold.lock && atMs === readMs);
      expect(reading).toHaveProperty('owner', finding.found);
      expect(finding.found).not.toBe(hold.owner);
      expect(heard.get(hold.pod)).toMatchObject({ isSure: true, isClosed: false });
    }
  },

  'our client is never accused of a renewal after its release, or of a fencing token that went down'({
    found,
  }) {
    expect(found.filter(({ finding }) => /zombie_renewal|fence_regression/.test(finding.kind))).toEqual([]);
  },

  'an abandoned hold has a silent client, an ended lease and no reported end'(run, world) {
    for (const { finding, hold, ...known } of foundOf(run, world, 'abandoned')) {
      expect(isSilent(hold, known)).toBe(true);
      expect(known.heard.get(hold.pod)).toMatchObject({ isSure: true, isClosed: false });
      expect(known.arrived.get(hold.owner)).not.toHaveProperty('release');
      // A set of holds states only the time that the client has left by its own count.
      const fromMs = known.arrived.get(hold.owner)?.listed ? hold.askedMs : hold.grantMs;
      expect(known.atMs).toBeGreaterThanOrEqual(fromMs + hold.leaseMs);
      if (finding.certain) expect(run.readings.map(({ owner }) => owner)).toContain(hold.owner);
      if (!finding.takenOver) continue;
      world.met.add('abandoned, taken over');
      // A new master may have had another holder's key before the old one granted this hold.
      const elsewhere = run.readings.filter(({ server }) => server !== hold.server).map(({ owner }) => owner);
      const others = world.holds.filter(
        (one) => one.owner !== hold.owner && one.lock === hold.lock && one.grantMs <= known.atMs,
      );
      expect(others.some((one) => one.grantMs > hold.grantMs || elsewhere.includes(one.owner))).toBe(true);
    }
  },

  'the hold of a killed pod is found abandoned'(run, world) {
    for (const hold of knownHolds(world).filter((one) => isLeftBehind(one, run, world))) {
      world.met.add('a hold that must be abandoned');
      const last = foundOf(run, world, 'abandoned').findLast((one) => one.hold === hold)?.finding;
      expect(last, hold.owner).toBeDefined();
      const isTaken = reportedOthers({ ...hold, endMs: Infinity }, run, world, hold.server.id).length > 0;
      if (isTaken && world.story.ids === 'known' && last?.certain) expect(last.takenOver).toBe(true);
    }
  },

  'a key is foreign if nobody reported it, and an orphan if its client is silent'(run, world) {
    for (const { owner, standing, ...known } of run.judged) {
      const hold = holdOf(world, owner);
      const arrived = known.arrived.get(owner);
      world.met.add(`a key is ${standing}`);
      expect(standing === 'foreign', `${owner} is ${standing}`).toBe(arrived?.known === undefined);
      if (standing === 'orphan')
        expect(known.heard.get(hold.pod)?.isClosed || isSilent(hold, known)).toBe(true);
      // Silence does not count while the exporter is paused.
      if (standing === 'foreign' || run.pausedUntilMs > 0 || arrived?.release) continue;
      if (!world.killed.has(hold.pod) || !isSilent(hold, known)) continue;
      world.met.add('an orphan that must be found');
      expect(standing, owner).toBe('orphan');
    }
  },

  'holders are unsure from a restart or a gap until the next full set'(run, world) {
    for (const known of run.counted) {
      const { unsure } = known;
      if (unsure !== 0) expect([...known.heard.values()].map(({ isSure }) => isSure)).toContain(false);
      const least = world.holds.filter((hold) => isUnsure(hold, known, run)).length;
      if (least === 0) continue;
      world.met.add('holders that must be unsure');
      expect(unsure).toBeGreaterThanOrEqual(least);
    }
  },
};

function ownerOf(finding: Finding): string | undefined {
  return 'owner' in finding ? finding.owner : finding.holder.owner;
}

/** Some findings are reported of one hold in stages, or once with each other holder. */
function stageOf(finding: Finding): string {
  if (finding.kind === 'abandoned') return String(finding.takenOver);
  const isSplit = finding.kind === 'split_brain' || finding.kind === 'split_brain_end';
  return isSplit ? `${finding.other.owner} ${finding.certain}` : '';
}

/** An acquire that is sent again after a failover can be granted twice. Its client knows the second grant. */
function holdOf({ holds }: World, owner: string | null | undefined): TrueHold {
  const hold = holds.findLast((one) => one.owner === owner);
  if (hold === undefined) throw new Error(`Redis never granted a lock to ${owner}`);
  return hold;
}

function knownHolds(world: World): TrueHold[] {
  return world.holds.filter((hold) => hold === holdOf(world, hold.owner));
}

function foundOf<Kind extends Finding['kind']>({ found }: Run, world: World, kind: Kind) {
  return found
    .filter((one): one is Knowledge & { finding: Finding & { kind: Kind } } => one.finding.kind === kind)
    .map((one) => ({ ...one, hold: holdOf(world, ownerOf(one.finding)) }));
}

function timeOf({ masters }: World, serverId: string | null | undefined, us: number): number {
  return masters.find(({ id }) => id === serverId)?.timeOf(us) ?? Number.NaN;
}

/** A client reads Redis's clock from replies, so its time may be early by as long as the reply to its release took. */
function expectEndOfWork(hold: TrueHold, run: Run, untilMs: number, world: World): void {
  const { serverId, serverUs = Number.NaN, settledUs = Number.NaN, atMs = 0 } = releaseOf(hold, run) ?? {};
  const replyMs = atMs - START_MS - timeOf(world, serverId, serverUs);
  expect(untilMs).toBe(timeOf(world, serverId, settledUs));
  expect(untilMs).toBeLessThan(hold.endMs + MARGIN_MS);
  expect(untilMs).toBeGreaterThan(hold.endMs - replyMs - MARGIN_MS);
}

function releaseOf({ owner }: TrueHold, { events }: Run) {
  return events.filter((event) => event.kind === 'release').find((event) => event.owner === owner);
}

function isSilent({ pod, leaseMs }: TrueHold, { atMs, heard }: Knowledge): boolean {
  return atMs - (heard.get(pod)?.atMs ?? -Infinity) >= 3 * Math.max(1000, leaseMs / 5);
}

/** The other holders on this server whose grants had been reported, unless their fencing tokens deny the order. */
function reportedOthers(hold: TrueHold, run: Run, { holds }: World, serverId?: string, byMs = Infinity) {
  return othersOf(hold, holds).filter(
    ({ owner, server, fence = Infinity }) =>
      server.id === serverId && fence > (hold.fence ?? 0) && Number(run.arrived.get(owner)?.acquire) <= byMs,
  );
}

/** The other holders that the reports show by the clock of one server. */
function provenOthers(hold: TrueHold, run: Run, world: World): TrueHold[] {
  const { serverId, settledUs = 0 } = releaseOf(hold, run) ?? {};
  if (serverId !== hold.server.id || !run.arrived.get(hold.owner)?.acquire) return [];
  return reportedOthers(hold, run, world, serverId).filter(
    ({ grantUs }) => grantUs < settledUs - MARGIN_MS * 1000,
  );
}

function isProven(hold: TrueHold, run: Run, world: World): boolean {
  // The ledger forgets the oldest holds of a lock that has more.
  if (world.holds.filter(({ lock }) => lock === hold.lock).length > HOLDS_PER_LOCK) return false;
  const hasProof = run.events.some((event) => {
    if (!('latestFence' in event) || event.owner !== hold.owner || event.kind === 'lost') return false;
    if (!(Number(event.latestFence) > Number(hold.fence))) return false;
    const isSameServer = (event.serverId ?? hold.server.id) === hold.server.id;
    return (
      event.kind !== 'release' || (isSameServer && Number(event.latestGrantUs) < Number(event.settledUs))
    );
  });
  return hasProof || provenOthers(hold, run, world).length > 0;
}

/** Whether its pod was killed, all of its reports had arrived, and nothing shows that its key went early. */
function isLeftBehind(hold: TrueHold, run: Run, world: World): boolean {
  const { acquire, release, lost } = run.arrived.get(hold.owner) ?? {};
  if (run.hasEnded || !acquire || release || lost) return false;
  if (!world.killed.has(hold.pod) || !run.heard.get(hold.pod)?.isSure || hold.isReleased) return false;
  const sights = [...run.readings, ...world.holds.map((one) => ({ ...one, atMs: one.grantMs }))];
  const wasFree = sights.some(
    ({ server, lock, owner, atMs }) =>
      server === hold.server &&
      lock === hold.lock &&
      owner !== hold.owner &&
      atMs >= hold.grantMs &&
      atMs <= hold.renewedMs + hold.leaseMs,
  );
  return !wasFree && foundOf(run, world, 'ghost_holder').every((one) => one.hold !== hold);
}

/** Whether a live client, of whose reports some are missing, has this hold, and no sample has missed its key. */
function isUnsure(hold: TrueHold, known: Knowledge, { readings }: Run): boolean {
  const { acquire, late, lost, release } = known.arrived.get(hold.owner) ?? {};
  const heard = known.heard.get(hold.pod);
  if (!heard || heard.isSure || heard.isClosed || isSilent(hold, known)) return false;
  if (!acquire || late || lost || release) return false;
  // A full set may have ended a hold whose work is over. A killed pod sends no such set.
  if (hold.endMs <= known.atMs && !hold.isKilled) return false;
  const sinceGrant = readings.filter(
    ({ atMs, server }) => atMs <= known.atMs && (atMs > hold.grantMs || server !== hold.server),
  );
  return sinceGrant.every(({ lock, owner }) => lock !== hold.lock || owner === hold.owner);
}
