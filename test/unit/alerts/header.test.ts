import { expect, it } from 'vitest';
import { runCli } from '../exporter/cli/run-cli.js';

it('the first line of the rules names the command that wrote them, quoted for a shell', async () => {
  const { out } = await runCli(['rules', '--all', '--label', 'site=\nKöln 1']);
  expect(out.split('\n')[0]).toBe("# Written by: redis-lock-exporter rules --all --label 'site= Köln 1'");
});
