import { describe, expect, it } from 'vitest';
import { createLockConnection } from '../../../client/index.js';
import { checkClientLimits, planAcquire } from '../../../client/options/options.js';
import { clientOptions } from '../../../docs/generator/client-options.js';
import { fakeConnection } from '../client/fake-connection.js';
import { readTables } from './option-tables.js';

describe('the reference document of client options', () => {
  const tables = readTables(clientOptions());
  const cell = (table: string, option: string) => tables.get(table)?.get(option);

  it('states the defaults that acquire, retries and LockClient use', () => {
    const plan = planAcquire({ leaseMs: 1000 }, {});
    expect(cell('AcquireOptions', 'leaseMs')).toBe(
      `${planAcquire({}, {}, { isScoped: true }).leaseMs / 1000} s`,
    );
    expect(cell('AcquireOptions', 'waitMs')).toBe(String(plan.waitMs));
    expect(cell('AcquireOptions', 'watchdog')).toBe(String(plan.watchdog));
    expect(cell('AcquireOptions', 'fence')).toBe(String(plan.fence));
    expect(cell('AcquireOptions', 'maxHoldMs')).toBe(`${plan.maxHoldMs / 3_600_000} h`);
    expect(cell('RetryOptions', 'baseMs')).toBe(String(plan.retryBaseMs));
    expect(cell('RetryOptions', 'capMs')).toBe(String(plan.retryCapMs));
    const limits = checkClientLimits({ redis: fakeConnection() });
    expect(cell('LockClientOptions', 'commandTimeoutMs')).toBe(String(limits.commandTimeoutMs));
    expect(cell('LockClientOptions', 'fenceTtlMs')).toBe(`${limits.fenceTtlMs / 3_600_000} h`);
  });

  it('states the defaults that createLockConnection uses', () => {
    const { options } = createLockConnection({ lazyConnect: true });
    expect(cell('CommonConnectionOptions', 'commandTimeoutMs')).toBe(String(options.commandTimeout));
    expect(cell('CommonConnectionOptions', 'connectTimeoutMs')).toBe(String(options.connectTimeout));
    expect(cell('CommonConnectionOptions', 'connectionName')).toBe(`\`${options.connectionName}\``);
    expect(cell('ServerConnectionOptions', 'host')).toBe(options.host);
    expect(cell('ServerConnectionOptions', 'port')).toBe(String(options.port));
    const sentinel = createLockConnection({
      sentinels: [{ host: '127.0.0.1', port: 1 }],
      lazyConnect: true,
    });
    expect(cell('SentinelConnectionOptions', 'masterName')).toBe(`\`${sentinel.options.name}\``);
  });
});
