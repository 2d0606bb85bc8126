import { build, stop } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';

it('the program’s entry point does not statically import the watch, the inference, commands, settings file readers or bcrypt', async () => {
  onTestFinished(stop);
  const entry = 'exporter/cli/bin.ts';
  const { metafile } = await build({
    entryPoints: [entry],
    bundle: true,
    write: false,
    metafile: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
  });
  const loaded = new Set([entry, 'exporter/program.ts']);
  for (const file of loaded)
    for (const { path, kind } of metafile.inputs[file]?.imports ?? [])
      if (kind !== 'dynamic-import') loaded.add(path);
  expect(loaded).toContain('exporter/config/resolve.ts');
  const onDemand =
    /^(bcryptjs|yaml)$|(inference|watch|failover)\/|cli\/(\w+\/|ask|clients|commands|command-line)|config\/(file|web|yaml)/;
  expect([...loaded].filter((path) => onDemand.test(path))).toEqual([]);
});
