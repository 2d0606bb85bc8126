import type { Settings } from '../../config/settings.js';
import type { TraceSelection } from '../../inference/trace/events.js';
import { LeaseProbe } from '../../inference/trace/lease-probe.js';
import { checkServer } from '../../inference/trace/monitor.js';
import { inferResource } from '../../inference/trace/rules/key-groups.js';
import type { Stopped } from '../../inference/trace/stopped.js';
import { lockKeys } from '../../libraries/patterns.js';
import { LockRecognizer } from '../../libraries/recognizer.js';
import { createLockClassifier, selectedPatterns } from '../../libraries/selection.js';
import { hasMaskOf } from '../../model/masks.js';
import { unwrapped } from '../../model/serialized.js';
import { type ConnectionContext, connectRedis } from '../../redis/connect.js';
import { READY_MS } from '../../redis/connection.js';
import type { SampledNode } from '../../redis/deployment.js';
import {
  type AuditOptions,
  type Auditor,
  type AuditRequest,
  type AuditResult,
  auditServers,
} from './audit.js';
import { auditCapture, openCapture } from './capture.js';

const BY_FILE = '--file reads a saved "redis-cli monitor" instead';

/** Connects the `trace` command to files and to Redis. */
export function createAuditor(settings: Settings, context: ConnectionContext): Auditor {
  const optionsOf = (request: AuditRequest): AuditOptions => ({
    ...request,
    selection: narrowed(request.hasSelection ? selectionOf(settings) : undefined, request.key),
  });
  return {
    readFile: async (path, request) => {
      const capture = await openCapture(path);
      if ('problem' in capture) return capture;
      return await auditCapture(capture, optionsOf(request)).finally(capture.close);
    },
    readRedis: (forMs, request) => readRedis(settings, context, { ...optionsOf(request), forMs }),
  };
}

async function readRedis(
  settings: Settings,
  context: ConnectionContext,
  options: AuditOptions & { readonly forMs: number },
): Promise<AuditResult> {
  const { deployment, explain } = connectRedis(settings, context);
  try {
    const nodes = await deployment.nodes();
    for (const node of nodes.masters) {
      // Send PING first, so that a wrong address or login fails with the usual advice from `explain`.
      await node.redis.untilReady(READY_MS);
      await node.ask([['PING']]);
    }
    const isPartial = (await nodes.missing()) !== undefined;
    const budgetBytesPerS = settings.traceBudgetBytesPerS;
    const result = await auditServers(nodes.masters, { ...options, clock: context.clock, budgetBytesPerS });
    if ('reason' in result)
      return {
        problem: result.message.includes('--file') ? result.message : `${result.message}; ${BY_FILE}`,
      };
    const message =
      'some masters of the cluster were not traced: use a redis+cluster:// URL, and check its nodes';
    if (isPartial) result.stopped ??= { reason: 'other_nodes', message };
    return { ...result, obstacles: await obstaclesOf(nodes.masters, context) };
  } catch (error) {
    return { problem: explain(error) };
  } finally {
    deployment.close();
  }
}

function selectionOf(settings: Settings): TraceSelection {
  const { matches } = lockKeys(selectedPatterns(settings), settings.ignore);
  const recognizer = new LockRecognizer(settings.locksOf);
  const classify = createLockClassifier({ ...settings, resources: [...settings.policies.keys()] });
  return {
    locksOf: settings.locksOf,
    resourceOf: (_db, key) =>
      matches(key) ? classify(Buffer.from(recognizer.mainKeyOf(key), 'latin1')) : undefined,
  };
}

/**
 * Finds why a running exporter would refuse to use MONITOR on these masters. It is stricter than this command: the
 * server must be able to end the stream by itself, in case the exporter freezes.
 */
async function obstaclesOf(
  masters: readonly SampledNode[],
  { clock }: ConnectionContext,
): Promise<Stopped[]> {
  const check = (node: SampledNode) =>
    checkServer({
      node,
      clock,
      leaseProbe: new LeaseProbe(),
      budgetBytesPerS: Infinity,
      needsServerLimit: true,
    });
  return (await Promise.all(masters.map(check))).filter((stop) => stop !== undefined);
}

/** Selects only the key that was asked for, if there is one. */
function narrowed(
  selection: TraceSelection | undefined,
  only: string | undefined,
): TraceSelection | undefined {
  if (only === undefined) return selection;
  return {
    locksOf: selection?.locksOf ?? [],
    resourceOf: (db, key) =>
      key === only || unwrapped(key) === only || hasMaskOf(only, key)
        ? (selection?.resourceOf(db, key) ?? inferResource(key))
        : undefined,
  };
}
