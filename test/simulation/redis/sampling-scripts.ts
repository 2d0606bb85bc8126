import { PART_ITEMS } from '../../../lua/exporter/collection-limits.js';
import { TEXTS } from '../../../lua/texts.js';
import type { Reply, Status, Words } from './protocol.js';
import { callTime, type ModelScript, modelScript, type ScriptCall } from './script.js';

const TOO_LARGE = -1;

/** The exporter's own scripts, for strings, and small hashes and sorted sets. */
export const SAMPLING_SCRIPTS: readonly ModelScript[] = [
  modelScript(TEXTS['exporter/readings'] + TEXTS['exporter/step'], (call, _keys, args) => {
    const [cursor = '', pattern = '', count = '', , maxValueBytes = '', ...patterns] = args;
    const serverUs = callTime(call);
    const [next, found] = call('SCAN', cursor, 'MATCH', pattern, 'COUNT', count) as [string, string[]];
    const selected = patterns.map(regExpOf);
    const keys = found.filter((key) => selected.length === 0 || selected.some((one) => one.test(key)));
    return ['stepped', next, serverUs, '', jsonOf(keys), readKeys(call, keys, maxValueBytes)];
  }),
  modelScript(TEXTS['exporter/readings'] + TEXTS['exporter/query'], (call, _keys, args) => {
    const [, maxValueBytes = '', ...keys] = args;
    return ['queried', callTime(call), '', readKeys(call, keys, maxValueBytes)];
  }),
];

/** As `read_keys` in readings.lua. */
function readKeys(call: ScriptCall, keys: Words, maxValueBytes: string): string {
  const contentOf = (value: string) => (value.length <= Number(maxValueBytes) ? value : TOO_LARGE);
  const readings: unknown[] = [];
  let isFirst = true;
  let asksType = true;
  for (const key of keys) {
    const left = Number(call('PTTL', key));
    const value = left >= -1 && !asksType && call('GETRANGE', key, '0', maxValueBytes);
    if (left < -1) readings.push(left, false, false);
    else if (typeof value === 'string') readings.push(left, true, contentOf(value));
    else {
      const { status: type } = call('TYPE', key) as Status;
      if (type === 'string')
        readings.push(left, true, contentOf(String(call('GETRANGE', key, '0', maxValueBytes))));
      else readings.push(left, type, readItems(call, key, type));
      asksType = !isFirst || type !== 'string';
      isFirst = false;
    }
  }
  return jsonOf(readings);
}

function readItems(call: ScriptCall, key: string, type: string): Reply | undefined {
  call('MEMORY', 'USAGE', key, 'SAMPLES', String(PART_ITEMS));
  if (type === 'zset') return call('ZRANGE', key, '0', String(PART_ITEMS - 1), 'WITHSCORES');
  return (call('HSCAN', key, '0', 'COUNT', String(PART_ITEMS)) as readonly Reply[])[1];
}

/** cjson cannot tell an empty list from an empty object. */
function jsonOf(list: readonly unknown[]): string {
  return list.length === 0 ? '{}' : JSON.stringify(list);
}

/** The exporter's Lua patterns have only anchors, escaped characters and wildcards. */
function regExpOf(luaPattern: string): RegExp {
  const source = luaPattern.replace(/%(.)/gs, (part, escaped: string) => {
    if (/[a-z]/i.test(escaped)) throw new Error(`The model of Lua lacks ${part}`);
    return `\\${escaped}`;
  });
  return new RegExp(source, 's');
}
