import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readRegularFile } from '../../../../exporter/model/read-file.js';
import { makeTempDir, type TempDir } from '../../../support/temp-dir.js';

let dir: TempDir;
beforeEach(() => {
  dir = makeTempDir('files');
});
afterEach(() => {
  dir.remove();
});

it('readRegularFile returns the content of a regular file', () => {
  writeFileSync(join(dir.path, 'token'), 'secret\n');
  expect(readRegularFile(join(dir.path, 'token'))).toBe('secret\n');
});

it('readRegularFile refuses UTF-16 without a byte order mark, and says how to save it', () => {
  writeFileSync(join(dir.path, 'token'), 'secret\n', 'utf16le');
  expect(() => readRegularFile(join(dir.path, 'token'))).toThrow('it is binary: save text as UTF-8');
});

it('readRegularFile rejects a named pipe without blocking, and rejects a folder', () => {
  execFileSync('mkfifo', [join(dir.path, 'pipe')]);
  mkdirSync(join(dir.path, 'folder'));
  for (const name of ['pipe', 'folder']) {
    expect(() => readRegularFile(join(dir.path, name))).toThrow(
      expect.objectContaining({ code: 'it is no regular file' }),
    );
  }
});

it('readRegularFile rejects a file over 1 MiB, and throws ENOENT for a missing file', () => {
  writeFileSync(join(dir.path, 'huge'), Buffer.alloc(1_048_577));
  expect(() => readRegularFile(join(dir.path, 'huge'))).toThrow(
    expect.objectContaining({ code: 'it is larger than 1 MiB' }),
  );
  expect(() => readRegularFile(join(dir.path, 'missing'))).toThrow(
    expect.objectContaining({ code: 'ENOENT' }),
  );
});
