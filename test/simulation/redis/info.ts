import type { ModelRedis } from './server.js';

export type Fields = Readonly<Record<string, string | number>>;

const HOST_MEMORY_BYTES = 8 * 2 ** 30;

/** The fields of each section of INFO that the exporter reads. */
export const INFO_SECTIONS: Readonly<Record<string, (server: ModelRedis) => Fields>> = {
  server: ({ run, clock }) => ({
    redis_mode: 'standalone',
    run_id: `run${run.id}`,
    uptime_in_seconds: Math.floor(clock.monoMs() / 1000) - Math.floor(run.startMs / 1000),
  }),
  clients: ({ clients }) => ({ connected_clients: clients.size, client_recent_max_output_buffer: 0 }),
  memory: ({ usedBytes, config }) => ({
    used_memory: usedBytes,
    total_system_memory: HOST_MEMORY_BYTES,
    maxmemory: config.maxmemory,
    maxmemory_policy: config.policy,
  }),
  persistence: ({ run }) => ({
    loading: 0,
    rdb_last_bgsave_status: 'ok',
    rdb_last_load_keys_expired: 0,
    rdb_last_load_keys_loaded: Number(run.origin !== 'empty'),
    aof_enabled: 0,
  }),
  stats: ({ run, meter }) => {
    const { commandsPerS, bytesPerS } = meter.rates();
    return {
      total_connections_received: run.connections,
      total_commands_processed: meter.commands,
      instantaneous_ops_per_sec: Math.round(commandsPerS),
      total_net_input_bytes: meter.inputBytes,
      instantaneous_input_kbps: Math.round(bytesPerS / 1024),
      evicted_keys: run.evictedKeys,
    };
  },
  replication: ({ run }) => ({
    role: 'master',
    connected_slaves: 0,
    master_replid: `history${run.id}`,
    master_replid2: run.origin === 'replica' ? 'history0' : '0',
    repl_backlog_active: 0,
  }),
  cpu: ({ meter }) => ({
    used_cpu_sys_main_thread: '0.000000',
    used_cpu_user_main_thread: (meter.cpuUs / 1e6).toFixed(6),
  }),
  commandstats: ({ run }) =>
    Object.fromEntries([...run.calls].map(([name, calls]) => [`cmdstat_${name}`, `calls=${calls}`])),
  errorstats: () => ({}),
  keyspace: ({ keys }) => (keys.size > 0 ? { db0: `keys=${keys.size}` } : {}),
};

export function infoOf(server: ModelRedis, section: string): string {
  if (section === 'default')
    return Object.keys(INFO_SECTIONS)
      .filter((name) => name !== 'commandstats')
      .map((name) => infoOf(server, name))
      .join('\r\n');
  const fields = server.infoFields(section);
  if (fields === undefined) throw new Error(`The model of Redis lacks INFO ${section}`);
  let text = `# ${section}\r\n`;
  for (const name in fields) text += `${name}:${fields[name]}\r\n`;
  return text;
}
