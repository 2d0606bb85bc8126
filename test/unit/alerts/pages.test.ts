import { describe, expect, it } from 'vitest';
import { publishedPages } from '../../../alerts/source/pages.js';
import { COMMANDS } from '../../../exporter/cli/commands.js';
import { ALERTS, shippedAlerts } from './shipped.js';

const pages = publishedPages(ALERTS);

/** The headings of a page as a link names them. */
function anchorsOf(markdown = ''): string[] {
  return [...markdown.matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w\s-]/g, '')
      .replaceAll(' ', '-'),
  );
}

describe('the documents that `npm run alerts -- --runbooks` writes', () => {
  it('include every runbook that an alert links to', () => {
    for (const { annotations } of shippedAlerts())
      expect([...pages.keys()]).toContain(annotations.runbook_url?.split('/').at(-1));
  });

  it.each([...pages])('%s links only to documents and headings that exist among them', (name, text) => {
    for (const [, to = ''] of text.matchAll(/\]\(([^)]+)\)/g)) {
      const [page, anchor] = to.split('#');
      expect([...pages.keys()], to).toContain(page || name);
      if (anchor !== undefined) expect(anchorsOf(pages.get(page || name)), to).toContain(anchor);
    }
  });

  it.each([...pages])('%s mentions only commands and flags that exist', (_, text) => {
    for (const [, name = '', rest = ''] of text.matchAll(/redis-lock-exporter ([a-z]+)\b([^`\n#|]*)/g)) {
      const command = COMMANDS.find((one) => one.name === name);
      expect(command, name).toBeDefined();
      for (const [flag] of rest.matchAll(/--[a-z-]+/g)) expect(command?.help, name).toContain(flag);
    }
  });
});
