// Runs again with other versions of Redis.

import { bindTogether } from '../../redis/lua/lock-store.js';
import { describeScripts } from '../../redis/lua/script-suite.js';
import { startRedis } from '../../support/redis-server.js';

const oneServer = async () => {
  const server = await startRedis();
  return { connection: server.client(), stop: () => server.stop() };
};

describeScripts('one server', oneServer);
describeScripts('one server, several calls in one command', oneServer, bindTogether);
