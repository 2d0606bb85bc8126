import { OTHER_RESOURCE } from '../../contract/resource.js';
import { CALL_OUTCOMES, LEASE_USE } from '../model/counts.js';
import { leaseTime, measuredTime, shortTime } from '../model/durations.js';
import type { Paging, ResourceFigures, Use } from '../model/figures.js';
import { blocksWork, TROUBLE_LIMITS, TROUBLES, UNJUDGED } from '../model/verdict.js';
import { concerns } from '../store/queries/verdict.js';
import { NOT_HERE } from '../text/counts.js';
import { libraryText } from '../text/names.js';
import { capital, percentText } from '../text/plain.js';
import { type Html, html, type Part } from './html.js';
import { amount, badge, overviewUrl, placeLink, type Scene, storesOf, type View, withCode } from './parts.js';
import { table } from './table.js';
import { traceNotes } from './trace.js';

const SHOWN_RESOURCES = 10;

/** Notes for the usage patterns in which long holds or expiries are normal. An ordinary mutex needs no note. */
const USE_NOTES: Readonly<Record<Exclude<Use, 'mutex'>, string>> = {
  leader: 'held permanently by a leader',
  expiring: 'left to expire, not released',
  marker: 'held while a job is queued',
};

const PAGING_WORDS: Readonly<Record<Paging['pages'], string>> = {
  yes: 'Yes',
  at_times: 'At times',
  no: 'No',
};

/** Undefined if the figure cannot be measured with the way the resource is monitored. */
type Cell = Html | undefined;

interface NumberColumn {
  readonly title: string;
  readonly cell: (row: ResourceFigures) => Cell;
  readonly by: (row: ResourceFigures) => number | null | undefined;
}

/** The numeric columns of the table, beginning with the four key figures. */
const NUMBERS: readonly NumberColumn[] = [
  {
    title: 'Failure rate',
    cell: failedCell,
    by: ({ calls, outcomes }) => calls && (outcomes?.failed ?? 0) / calls,
  },
  {
    title: 'Lease used, P99',
    cell: leaseCell,
    by: (row) => (outlivesLeases(row) ? Math.max(1, row.leaseUseP99?.above ?? 0) : row.leaseUseP99?.above),
  },
  { title: 'Unlock returned 0', cell: notOwnedCell, by: ({ notOwned }) => notOwned },
  { title: 'Renewals a minute', cell: renewalsCell, by: ({ renewals }) => renewals },
  { title: 'Lost', cell: lostCell, by: ({ lost, overruns }) => lost || (overruns ?? lost) },
  { title: 'Expired', cell: expiredCell, by: ({ allExpired }) => allExpired },
  { title: 'Longest hold', cell: longestCell, by: ({ longestHold }) => longestHold?.holdMs },
  { title: 'Last grant', cell: grantCell, by: ({ sinceGrantMs }) => sinceGrantMs },
];

/**
 * Renders a table with one row for each resource, the worst first. A column that is measured for no resource is left
 * out.
 * @param view makes the table sortable
 */
export function resourcesSection(scene: Scene, view?: View): Html {
  const rows = rankedRows(scene);
  const limit = view?.all ? rows.length : SHOWN_RESOURCES;
  const list = table(
    rows,
    [
      {
        title: 'Resource',
        kind: 'wide',
        by: ({ resource }) => resource,
        cell: (row) => nameCell(row, scene),
      },
      ...NUMBERS.map(
        ({ title, cell, by }) =>
          rows.some(cell) && {
            title,
            by,
            kind: 'number' as const,
            cell: (row: ResourceFigures) => cell(row) ?? dash('not measured'),
          },
      ),
      {
        title: 'Would a loss page?',
        by: ({ paging }) => PAGING_WORDS[paging.pages],
        cell: ({ paging }) => pagingCell(paging, view?.resource === undefined ? 'closed' : 'open'),
      },
    ],
    { limit, sorting: view && rows.length > 1 ? { name: 'resources', view } : undefined },
  );
  return html`<section>
<h2>Resources <small>last 15 minutes, or since the start</small></h2>
${list}
${rows.length > limit && html`<p class="note">Only the first ${limit} are shown. <a href="${overviewUrl({ ...view, all: true }, 'resources')}">Show all ${rows.length} resources</a></p>`}
${rows.some(({ resource }) => resource === OTHER_RESOURCE) && MERGED_NOTE}${rows.some(usesText) && WRONG_GUESS_NOTE}${traceNotes(scene.stores)}${rows.some(needsReports) && REPORT_LOSSES}
</section>`;
}

const MERGED_NOTE = html`<p class="note">There are too many resources, so <code>${OTHER_RESOURCE}</code> adds up the rest. To give one its own row, name it under <code>resources</code> in the settings file.</p>`;
const WRONG_GUESS_NOTE = html`<p class="note">If a guess (“seems”) is wrong, set <code>hold-limit</code> or <code>kind: mutex</code> for the resource.</p>`;
const REPORT_LOSSES = html`<p class="note">Where the trace cannot run, your application can report each loss with <code>POST /v1/losses</code>.</p>`;

function needsReports({ paging, sources, reportsElsewhere }: ResourceFigures): boolean {
  if (reportsElsewhere) return false;
  return paging.pages !== 'yes' && sources.every((source) => source === 'watch' || source === 'sweep');
}

function usesText({ uses, lost }: ResourceFigures): string | false {
  // In a storm of losses most keys expire, although their holders release them.
  const notes = uses.flatMap((use) =>
    use === 'mutex' || (use === 'expiring' && lost) ? [] : USE_NOTES[use],
  );
  return notes.length > 0 && `${uses.length > 1 ? 'some keys seem' : 'seems'} to be ${notes.join(' or ')}`;
}

/**
 * Renders a resource's name and status. A problem that blocks work now takes precedence over the status "Not known".
 */
function nameCell(row: ReturnType<typeof rankedRows>[number], scene: Scene): Html {
  const { answer, trouble } = row;
  const shown = answer === 'unknown' && trouble && blocksWork(trouble) ? 'trouble' : answer;
  const notes = [originText(row), answer === 'unjudged' ? UNJUDGED : usesText(row)];
  const detail = trouble
    ? html`<small class="warn">${TROUBLES[trouble].brief}</small>`
    : html`<small>${notes.filter(Boolean).join('; ')}</small>`;
  return html`<div class="named">${badge(shown)}<div><b>${placeLink(row, storesOf(scene))}</b>${detail}</div></div>`;
}

function rankedRows({ resources, verdict }: Scene) {
  const { reasons, troubles } = verdict;
  const nameOf = ({ store, resource }: { store: string; resource: string }) => `${store} ${resource}`;
  const answers = new Map(verdict.resources.map((one) => [nameOf(one), one.answer]));
  return resources
    .map((one) => {
      const trouble = troubles.find((other) => nameOf(other) === nameOf(one))?.kind;
      const at = reasons.findIndex((reason) => concerns(reason, one.store, one.resource));
      const isUnsafe = reasons[at]?.answer === 'unsafe';
      const place = at < 0 ? reasons.length : at;
      const gravity = isUnsafe || (trouble && blocksWork(trouble)) ? place : reasons.length + place;
      return { ...one, answer: answers.get(nameOf(one)) ?? 'unknown', trouble, gravity };
    })
    .sort((a, b) => a.gravity - b.gravity || nameOf(a).localeCompare(nameOf(b)));
}

function originText(figures: ResourceFigures): string {
  if (figures.callsElsewhere === 'all') return 'its lock client does not report here';
  if (figures.sources.includes('client')) return 'reported by the lock client';
  return figures.library === null ? 'library not known' : `library: ${libraryText(figures)}`;
}

function figure(value: string, detail?: Part, tone?: 'bad' | 'warn' | 'dim' | false): Html {
  return html`<span class="${tone}">${value}</span>${detail && html`<small>${detail}</small>`}`;
}

function dash(why?: string): Html {
  return figure('–', why, 'dim');
}

/** The cell of a missing figure, if another exporter may have it. */
function elsewhereCell({ callsElsewhere }: ResourceFigures): Cell {
  return callsElsewhere && dash(NOT_HERE);
}

function lostCell(row: ResourceFigures): Cell {
  const { lost, overruns, sources } = row;
  if (lost === null && overruns === null)
    return sources.includes('trace') ? dash('not all holders seen') : undefined;
  const count = lossesOf(row);
  return figure(count.toLocaleString('en'), undefined, count > 0 && 'bad');
}

function expiredCell({ expired, allExpired: all = expired }: ResourceFigures): Cell {
  return all === null ? undefined : figure(all.toLocaleString('en'), undefined, Boolean(expired) && 'warn');
}

function longestCell(row: ResourceFigures): Cell {
  const { longestHold, holds, isUncounted, reportsElsewhere } = row;
  if (longestHold === null && (isUncounted || holds === null)) return undefined;
  if (longestHold === null) return dash('none measured');
  const { holdMs, leaseMs, hasExpired, isRunning } = longestHold;
  if (reportsElsewhere && lossesOf(row) > 0 && !hasExpired)
    return figure(measuredTime(holdMs), 'without lost holds');
  if (isRunning) return figure(measuredTime(holdMs), 'still held');
  const lease = leaseMs !== null && `lease ${leaseTime(leaseMs)}`;
  return hasExpired ? figure(`> ${leaseTime(holdMs)}`, lease, 'bad') : figure(measuredTime(holdMs), lease);
}

function grantCell({ sinceGrantMs }: ResourceFigures): Html {
  return sinceGrantMs === undefined ? dash('not measured') : figure(shortTime(sinceGrantMs), 'ago');
}

/** Whether there are so many of these holds that they decide the P99. */
function reachesP99(count: number, { holds }: ResourceFigures): boolean {
  return count > (1 - LEASE_USE.quantile) * (holds ?? 0);
}

function lossesOf({ lost, overruns }: ResourceFigures): number {
  // Take the maximum instead of the sum, because `lost` and `overruns` may count the same hold.
  return Math.max(lost ?? 0, overruns ?? 0);
}

function outlivesLeases(row: ResourceFigures): boolean {
  return reachesP99(Math.min(lossesOf(row), row.allExpired ?? 0), row);
}

function leaseCell(row: ResourceFigures): Cell {
  const { leaseUseP99, holds, expired } = row;
  if (holds === null) return elsewhereCell(row);
  // The histogram has only holds whose end was measured. It lacks a lost hold whose client reports to another exporter
  // or still works, so after many losses its P99 is that of the healthy holds.
  if ((leaseUseP99?.above ?? 0) < TROUBLE_LIMITS.nearLease && reachesP99(lossesOf(row), row))
    return outlivesLeases(row) ? figure('all of it', 'in lost holds', 'bad') : dash('locks were lost');
  if (leaseUseP99 === null) return dash(holds === 0 ? 'none measured' : 'lease not known');
  const { above, atMost } = leaseUseP99;
  const percent = (ratio: number) => `${Math.round(ratio * 100)}%`;
  const basis = amount(holds, 'hold');
  if (atMost === null || above >= 1) return figure(`> ${percent(above)}`, basis, 'bad');
  // Redis shows a hold only until its expiry, so the work may have taken longer.
  if (atMost >= 1 && expired) return figure('all of it', basis, 'warn');
  return figure(`≤ ${percent(atMost)}`, basis, above >= TROUBLE_LIMITS.nearLease && 'warn');
}

function renewalsCell(row: ResourceFigures): Cell {
  const { renewals, periodMs, isUncounted } = row;
  if (isUncounted || renewals === null) return elsewhereCell(row);
  const perMinute = (renewals * 60_000) / Math.max(1000, periodMs);
  return figure(Number(perMinute.toPrecision(2)).toLocaleString('en'));
}

function failedCell(row: ResourceFigures): Cell {
  const { calls, outcomes } = row;
  if (calls === null) return elsewhereCell(row);
  if (calls === 0 || outcomes === undefined) return dash('no calls');
  const others = CALL_OUTCOMES.filter((outcome) => outcome !== 'failed' && outcomes[outcome] > 0).map(
    (outcome) => html`<small>${percentText(outcomes[outcome] / calls)} ${outcome}</small>`,
  );
  const share = outcomes.failed / calls;
  return html`${figure(percentText(share), `of ${amount(calls, 'call')}`, share > TROUBLE_LIMITS.highFailureShare && 'warn')}${others}`;
}

function notOwnedCell(row: ResourceFigures): Cell {
  const { notOwned, unmatched, sources } = row;
  if (notOwned && unmatched)
    return figure(
      notOwned.toLocaleString('en'),
      `${unmatched.toLocaleString('en')} by a bug`,
      notOwned > unmatched ? 'bad' : 'warn',
    );
  if (notOwned !== null) return figure(notOwned.toLocaleString('en'), undefined, notOwned > 0 && 'bad');
  return elsewhereCell(row) ?? (sources.includes('trace') ? dash('not all holders seen') : undefined);
}

function pagingCell({ pages, text, isInferred }: Paging, state: 'open' | 'closed'): Html {
  if (pages === 'yes')
    return html`<div class="why">${isInferred ? 'Usually' : PAGING_WORDS[pages]}<small>${withCode(capital(text))}.</small></div>`;
  return html`<details class="why"${state === 'open' && html` open`}><summary class="warn">${PAGING_WORDS[pages]}</summary><small>${withCode(capital(text))}.</small></details>`;
}
