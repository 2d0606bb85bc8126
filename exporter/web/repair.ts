// The repair list: one row for each lost hold. The overview has its first rows, and `/repair` has all, page by page.

import type { Express, Request, Response } from 'express';
import { type RepairRow, repairList } from '../findings/repair.js';
import { isInIncident, resourcesOf, type ShownFinding } from '../findings/shown-finding.js';
import type { AnswersOf } from '../http/answers.js';
import { readStore } from '../http/api.js';
import { cutListText } from '../text/cut-list.js';
import { REVEAL_HINT, revealedKeyText, shortPartyText } from '../text/names.js';
import { plainText } from '../text/plain.js';
import { ACTIONS_HINT, otherHolderText, repairSummary, writesText } from '../text/repair.js';
import { dateText } from './axis.js';
import { frame, type Html, html } from './html.js';
import { header, overviewUrl, placeLink, type Stores, storesOf, type View, withCode } from './parts.js';
import { table } from './table.js';

const PAGE_ROWS = 100;
/** For the overview of all resources, which has much else to show. */
const OVERVIEW_ROWS = 10;

const TONES = { check: 'unsafe', repeat: 'trouble', nothing: 'unjudged' } as const;

interface RepairView extends Pick<View, 'store' | 'resource' | 'incident'> {
  /** Only the rows to check are shown. */
  readonly check?: boolean;
  /** Counted from 1. */
  readonly page?: number;
}

interface Listing {
  /** All rows of the view's store, resource and incident. */
  readonly rows: readonly RepairRow[];
  readonly stores: Stores;
  /** Says which losses may be missing. */
  readonly cut: string | undefined;
}

/** The findings of a view's resource, and those of them that it shows. An incident's view without any shows all. */
export function findingsOfView(all: readonly ShownFinding[], { resource, incident }: RepairView) {
  const own = resource === undefined ? all : all.filter((one) => resourcesOf(one).includes(resource));
  const only = incident && own.some(isInIncident) ? isInIncident : undefined;
  return { own, only, findings: only ? own.filter(only) : own };
}

/** Adds `/repair` and `/repair.csv`. @param send sends a page */
export function addRepairPages(
  app: Express,
  answersOf: AnswersOf,
  wallMs: () => number,
  send: (response: Response, page: string) => void,
): void {
  const read = ({ query }: Request) => {
    const view = readView(query);
    const answers = answersOf(view.store);
    const answer = answers.findings();
    const { rows } = repairList(findingsOfView(answer.findings, view).findings);
    return { view, answers, answer, rows };
  };
  app.get('/repair', (request, response) => {
    const { view, answers, answer, rows } = read(request);
    const listing = {
      rows,
      stores: storesOf(answers.status()),
      cut: cutListText(answer, view.resource, wallMs()),
    };
    const place = view.resource === undefined ? 'Overview' : `resource ${plainText(view.resource)}`;
    const body = html`${header(html`<a href="${overviewUrl(view)}">${place}</a>`)}
<main>${repairPage(listing, view)}</main>
<footer>${!answer.keysRevealed && withCode(REVEAL_HINT)}</footer>`;
    send(response, frame({ title: 'Repair list · Redis locks', body }));
  });
  app.get('/repair.csv', async (request, response) => {
    // Loaded on demand, because most exporters never need the libraries for tables.
    const { repairCsv } = await import('../text/repair-csv.js');
    const text = repairCsv(read(request).rows);
    response
      .attachment('repair.csv')
      .set({ 'x-content-type-options': 'nosniff', 'cache-control': 'no-store' })
      .send(text);
  });
}

function readView({ store, resource, incident, check, page }: Request['query']): RepairView {
  return {
    store: readStore(store),
    resource: typeof resource === 'string' && resource !== '' ? resource : undefined,
    incident: incident !== undefined,
    check: check !== undefined,
    page: typeof page === 'string' && /^[1-9]\d{0,5}$/.test(page) ? Number(page) : 1,
  };
}

function repairUrl({ store, resource, incident, check, page = 1 }: RepairView, path = '/repair'): string {
  const query = new URLSearchParams({ ...(store && { store }), ...(resource && { resource }) });
  const parts = [query.toString(), incident && 'incident', check && 'check', page > 1 && `page=${page}`];
  return [path, parts.filter(Boolean).join('&')].filter(Boolean).join('?');
}

/** The first rows, for the overview. */
export function repairSection(listing: Listing, view: View): Html {
  const { rows } = listing;
  const shown = rows.slice(
    0,
    view.all || view.incident || view.resource !== undefined ? PAGE_ROWS : OVERVIEW_ROWS,
  );
  const more = html`${rows.length - shown.length} more: <a href="${repairUrl(view)}">the whole list</a>`;
  return section(listing, view, shown, rows.length > shown.length && more);
}

function repairPage(listing: Listing, view: RepairView): Html {
  const rows = listing.rows.filter(({ action }) => !view.check || action === 'check');
  const pages = Math.max(1, Math.ceil(rows.length / PAGE_ROWS));
  const page = Math.min(view.page ?? 1, pages);
  const link = (to: number, text: string) =>
    to >= 1 && to <= pages && html` <a href="${repairUrl({ ...view, page: to })}">${text}</a>`;
  const paging = html`Page ${page} of ${pages}.${link(page - 1, 'Previous')}${link(page + 1, 'Next')}`;
  return section(listing, view, rows.slice((page - 1) * PAGE_ROWS, page * PAGE_ROWS), pages > 1 && paging);
}

function section(listing: Listing, view: RepairView, shown: readonly RepairRow[], more: Html | false): Html {
  const { rows, cut } = listing;
  const whole = { ...view, page: 1, check: false };
  const filter = view.check
    ? html`<a href="${repairUrl(whole)}">Show all rows</a>`
    : html`<a href="${repairUrl({ ...whole, check: true })}">Show only the rows to check</a>`;
  return html`<section id="repair">
<h2>Repair list <small>as far as the exporter remembers</small></h2>
<p><b>${repairSummary(rows)}.</b> ${filter} · <a href="${repairUrl(whole, '/repair.csv')}">All rows as CSV</a></p>
${cut && html`<p class="warn">${cut}</p>`}
${shown.length > 0 && rowsTable(shown, listing.stores, view)}
${more && html`<p class="note">${more}</p>`}
<p class="note">${ACTIONS_HINT}</p>
</section>`;
}

function rowsTable(rows: readonly RepairRow[], stores: Stores, { resource }: RepairView): Html {
  return table(rows, [
    {
      title: 'Key',
      kind: 'wide',
      cell: ({ action, finding }) =>
        html`<span class="badge ${TONES[action]}">${action}</span> <a class="mono" href="/finding/${finding.id}">${revealedKeyText(finding) || finding.lock}</a>`,
    },
    (resource === undefined || stores === 'several') && {
      title: 'Resource',
      cell: ({ finding }) => placeLink(finding, stores),
    },
    { title: 'Found (UTC)', cell: ({ finding }) => dateText(finding.foundAtMs) },
    { title: 'Holder', kind: 'long', cell: ({ finding }) => shortPartyText(finding.holder) || 'not known' },
    { title: 'Other holder', kind: 'long', cell: (row) => otherHolderText(row, shortPartyText) },
    { title: 'Write', kind: 'long', cell: writesText },
  ]);
}
