import { expect, it } from 'vitest';
import { isClusterNode } from '../../../contract/cluster-mode.js';

it.each([
  ['Redis 8.8', 'redis_version:8.8.0\r\nredis_mode:cluster\r\nos:Linux\r\n', true],
  ['Redis 8.8', 'redis_version:8.8.0\r\nredis_mode:standalone\r\nos:Linux\r\n', false],
  ['Valkey 9.1', 'valkey_version:9.1.0\r\nserver_mode:cluster\r\nos:Linux\r\n', true],
  ['Valkey 9.1', 'valkey_version:9.1.0\r\nserver_mode:standalone\r\nos:Linux\r\n', false],
])(
  'isClusterNode distinguishes a cluster node from a standalone server in the INFO reply of %s: %j',
  (_server, info, expected) => {
    expect(isClusterNode(info)).toBe(expected);
  },
);
