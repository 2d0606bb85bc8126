import { describe, expect, it } from 'vitest';
import { parseOptions } from '../../../../dashboards/preview/command/options.js';

describe('the options of the dashboard preview', () => {
  it('default to the dark theme and a width of 1280, with no dashboard or variable selected', () => {
    expect(parseOptions([])).toMatchObject({
      dashboards: [],
      themes: ['dark'],
      widths: [1280],
      variables: {},
    });
  });

  it('accept comma-separated lists, and several values for one variable', () => {
    const args = [
      'overview',
      '--theme',
      'dark,light',
      '--width=1280,1920',
      '--var',
      'store=a',
      '--var',
      'store=b=c',
    ];
    expect(parseOptions(args)).toMatchObject({
      dashboards: ['overview'],
      themes: ['dark', 'light'],
      widths: [1280, 1920],
      variables: { store: ['a', 'b=c'] },
    });
  });

  it.each([
    [['--theme', 'blue'], '--theme: "blue"'],
    [['--width', 'wide'], '--width: "wide"'],
    [['--width', '1280,'], '--width: ""'],
    [['--prometheus', 'localhost:9090'], '--prometheus: "localhost:9090"'],
    [['--var', 'stock'], '--var: "stock"'],
    [['--demo-seconds', '0'], '--demo-seconds: "0"'],
    [['--picture'], "Unknown option '--picture'"],
  ])('reject %j with an error that names the option', (args, message) => {
    expect(() => parseOptions(args)).toThrow(message);
  });
});
