import { lstat, rm, stat } from 'node:fs/promises';
import { connect } from 'node:net';
import { dirname } from 'node:path';
import type { Clock } from '../../contract/clock.js';
import { codeOf } from '../model/basics.js';

const MAX_PATH_BYTES = 107;
/** Timeout for probing an existing socket. A server that neither accepts nor refuses in this time counts as alive. */
const PROBE_MS = 1000;
/** Lets only the owner and the group write to the socket file, which is the permission needed to connect. */
const SOCKET_UMASK = 0o117;

/**
 * Removes a stale socket file that a killed process left at the path. A socket is stale if it refuses a connection.
 * Never removes a file of another kind, or a socket that is in use. If two processes start in the same instant, both
 * may find the socket stale, and the later one gets the path.
 *
 * @returns why the path cannot be used, or undefined
 */
export async function clearSocketPath(path: string, clock: Clock): Promise<string | undefined> {
  if (Buffer.byteLength(path) > MAX_PATH_BYTES) return `the path has more than ${MAX_PATH_BYTES} bytes`;
  const folder = await stat(dirname(path)).catch(() => undefined);
  if (!folder?.isDirectory()) return `there is no folder ${dirname(path)}`;
  const before = await lstat(path).catch(() => undefined);
  if (!before) return undefined;
  if (!before.isSocket()) return 'there is a file at this path that is not a socket';
  if (!(await isDead(path, clock))) return 'another process listens there';
  const now = await lstat(path).catch(() => undefined);
  if (now && now.ino !== before.ino) return 'another process listens there';
  return rm(path, { force: true }).then(
    () => undefined,
    ({ message }: Error) => `the old socket cannot be removed (${message})`,
  );
}

/** Runs a call that creates a socket file under {@link SOCKET_UMASK}, so that other users never have access to it. */
export function withSocketPermissions<T>(make: () => T): T {
  const before = process.umask(SOCKET_UMASK);
  try {
    return make();
  } finally {
    process.umask(before);
  }
}

/** Whether nobody listens on the socket: it refuses a connection, or is gone. False on any other error or a timeout. */
function isDead(path: string, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = connect({ path });
    const answer = (dead: boolean) => {
      timer.cancel();
      probe.destroy();
      resolve(dead);
    };
    const timer = clock.setTimer(() => answer(false), PROBE_MS);
    probe.once('connect', () => answer(false));
    probe.once('error', (error) => answer(['ECONNREFUSED', 'ENOENT'].includes(codeOf(error))));
  });
}
