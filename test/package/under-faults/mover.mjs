// Moves stock by the guide's recipe, once for each line of its input. It halts before the statement with the number
// `haltAt`, until the next line comes.
import { createInterface } from 'node:readline';
import { Pool } from 'pg';
import { createLockConnection, LockClient } from 'redis-lock-exporter-client';
import { moveStock } from './recipe.mjs';

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const locks = new LockClient({ redis: createLockConnection(process.env.REDIS_URL) });
const pool = new Pool({ connectionString: process.env.POSTGRES_URL });
const say = (line) => process.stdout.write(`${line}\n`);
let untilHalt = 0;

const queryOn = (connection) => async (sql, values) => {
  if (--untilHalt === 0) {
    say('halted');
    await lines.next();
  }
  return connection.query(sql, values);
};

globalThis.query = queryOn(pool);
globalThis.transaction = async (work) => {
  const connection = await pool.connect();
  try {
    await connection.query('BEGIN');
    await work(queryOn(connection));
    await connection.query('COMMIT');
  } catch (error) {
    await connection.query('ROLLBACK');
    throw error;
  } finally {
    connection.release();
  }
};

for await (const line of lines) {
  const { from, to, count, haltAt = 0 } = JSON.parse(line);
  untilHalt = haltAt;
  const keys = [from, to].map((item) => `lock:stock:${item}`);
  const work = (set) => moveStock(set, from, to, count).then(() => 'moved');
  const call = locks.multi.withLock(keys, { leaseMs: 60_000, waitMs: 60_000 }, work);
  say(await call.catch((error) => error.result ?? error.message));
}
