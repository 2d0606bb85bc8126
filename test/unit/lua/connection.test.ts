import { expect, it } from 'vitest';
import { nameScript } from '../../../lua/connection.js';
import { JOINT_SCRIPT } from '../../../lua/joint-script.js';
import { TEXTS } from '../../../lua/texts.js';
import { BATCH_SHAS, QUERY_SHAS, STEP_SHAS } from '../../compatibility/script-shas.js';

it('comment lines are stripped from a Lua script, so that they do not change its SHA-1', () => {
  const code = "if KEYS[1] then\n  return '--'\nend\n";
  const commented = "-- Purpose.\n--\n\nif KEYS[1] then\n  -- Reason.\n  return '--'\nend\n";
  expect(nameScript(commented)).toEqual({ source: code, sha: nameScript(code).sha });
});

it.each(Object.entries(TEXTS))('the Lua script %s is the same from a checkout with CRLF', (_, text) => {
  expect(nameScript(text.replaceAll('\n', '\r\n'))).toEqual(nameScript(text));
});

it.each(Object.entries(TEXTS))(
  'the Lua script %s has no block comment or multi-line string, which comment stripping could corrupt',
  (_, text) => {
    expect(text).not.toMatch(/\[=*\[|\\$/m);
  },
);

it('test/compatibility/script-shas.ts lists the current version of each script that the trace recognises', () => {
  const sampling = (text: string) => nameScript(TEXTS['exporter/readings'] + text).sha;
  expect([JOINT_SCRIPT.sha, sampling(TEXTS['exporter/step']), sampling(TEXTS['exporter/query'])]).toEqual(
    [BATCH_SHAS, STEP_SHAS, QUERY_SHAS].map((shas) => shas.at(-1)),
  );
});
