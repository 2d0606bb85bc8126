// Caches pages in the locks' Redis, at 3 MB a second. With the argument "full" it first fills Redis's memory.
import { Redis } from 'ioredis';
import { MASTER } from './service.js';

const PAGE = '<li class="item">A product</li>\n'.repeat(640);
const PAGES_THAT_FILL_REDIS = 26_000;

const isFull = process.argv[2] === 'full';
const redis = new Redis({ ...MASTER, failoverDetector: true, enableOfflineQueue: false }).on(
  'error',
  () => {},
);
let written = 0;

await new Promise((resolve) => redis.once('ready', resolve));
while (isFull && written < PAGES_THAT_FILL_REDIS) await writePage();
setInterval(() => Promise.all([writePage(), writePage(), writePage()]), 20);
console.log('ready');

async function writePage(): Promise<void> {
  written += 1;
  await redis.set(`page:${isFull ? written : written % 2000}`, PAGE, 'EX', 3600).catch(() => {});
}
