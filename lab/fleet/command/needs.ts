import { spawnSync } from 'node:child_process';

/** Each program, and what to install for it. */
const PROGRAMS = {
  unshare: 'util-linux',
  nsenter: 'util-linux',
  setpriv: 'util-linux',
  ip: 'iproute2',
  'redis-server': 'redis-server',
  'redis-cli': 'redis-tools',
  prometheus: 'prometheus',
  'prometheus-alertmanager': 'prometheus-alertmanager',
  java: 'JDK 25',
  javac: 'JDK 25',
  mvn: 'Maven 3.10',
  python3: 'Python 3.15',
  go: 'Go 1.27',
};

/** Arguments of `unshare` for a network namespace that this user may configure. */
export const NEW_NETWORK = process.getuid?.() === 0 ? ['--net'] : ['--user', '--map-root-user', '--net'];

/** @throws Error of one line that names what this machine lacks */
export function checkNeeds(findProgram: (name: string) => string | undefined): void {
  if (process.platform !== 'linux') throw new Error('The fleet needs Linux, for its network namespaces.');
  const missing = Object.entries(PROGRAMS).filter(([name]) => !findProgram(name));
  if (missing.length > 0) {
    const packages = [...new Set(missing.map(([, source]) => source))];
    throw new Error(`Missing: ${missing.map(([name]) => name).join(', ')}. Install ${packages.join(', ')}.`);
  }
  if (spawnSync('unshare', [...NEW_NETWORK, 'ip', 'link', 'add', 'hub', 'type', 'bridge']).status !== 0)
    throw new Error(
      'Cannot create a network namespace. Run as root; a container needs SYS_ADMIN and NET_ADMIN.',
    );
}
