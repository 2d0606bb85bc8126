import { join } from 'node:path';
import { expect, it } from 'vitest';
import { importFiles } from '../../../../dashboards/source/outputs.js';
import { withWebUi } from '../../../../exporter/cli/dashboards.js';
import { runCli } from './run-cli.js';

const ADDRESS = 'https://locks.example.net/$&';

it.each([
  [[], 'lock-dashboards', (text: string) => text],
  [
    ['--out', 'my boards/', `--exporter=${ADDRESS}/`],
    'my boards',
    (text: string) => withWebUi(text, ADDRESS),
  ],
])(
  'the dashboards command writes the shipped dashboards and prints their paths, with the flags %j',
  async (flags, folder, change) => {
    const written = new Map<string, string>();
    const { status, out } = await runCli(['dashboards', ...flags], {
      writeFile: (path, text) => written.set(path, text),
    });
    expect([status, written.size]).toEqual([0, 4]);
    expect(out.trimEnd().split('\n')).toEqual([...written.keys()]);
    for (const [name, text] of importFiles()) expect(written.get(join(folder, name))).toBe(change(text));
  },
);

it('withWebUi sets the default of a dashboard’s web_ui variable, and changes no other variable', () => {
  const board = (...list: object[]) => JSON.stringify({ templating: { list } });
  const job = { name: 'job', query: 'label_values(job)' };
  const box = { name: 'web_ui', type: 'textbox', query: '' };
  const current = { selected: true, text: ADDRESS, value: ADDRESS };
  expect(JSON.parse(withWebUi(board(job, box), ADDRESS)).templating.list).toEqual([
    job,
    { ...box, query: ADDRESS, current, options: [current] },
  ]);
  expect(withWebUi(board(job), ADDRESS)).toBe(board(job));
});

it.each(['--out=', '--exporter=locks.local', '--all'])(
  'the dashboards command rejects %s with exit code 2',
  async (flag) => {
    const error = expect.stringContaining(`dashboards: ${flag.split('=')[0]}`);
    expect(await runCli(['dashboards', flag])).toMatchObject({ status: 2, out: '', error });
  },
);

it('the dashboards command exits with 1 and the reason when it cannot write a file', async () => {
  const writeFile = () => {
    throw new Error('EACCES: permission denied');
  };
  const error = expect.stringMatching(/cannot write lock-dashboards.*permission denied.*--out/);
  expect(await runCli(['dashboards'], { writeFile })).toMatchObject({ status: 1, out: '', error });
});
