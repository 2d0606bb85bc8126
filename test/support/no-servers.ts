// Runs before each unit test. Every helper that starts a server first listens on a free port, so this stops them all.
import { Server } from 'node:net';

Server.prototype.listen = () => {
  throw new Error('A unit test starts no server. Move this test to test/quick/ or test/redis/.');
};
