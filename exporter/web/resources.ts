import { groupBy } from '../model/basics.js';
import { CALL_OUTCOMES } from '../model/counts.js';
import { leaseTime, measuredTime, shortTime } from '../model/durations.js';
import type { Source } from '../model/events.js';
import type { Paging, ResourceFigures, Use } from '../model/figures.js';
import { blocksWork, TROUBLE_LIMITS, TROUBLES, UNJUDGED } from '../model/verdict.js';
import { concerns } from '../store/queries/verdict.js';
import { UNHEARD } from '../store/troubles/lock-warnings.js';
import { libraryText } from '../text/names.js';
import { namesText } from '../text/paragraphs.js';
import { capital, percentText, plainText } from '../text/plain.js';
import { type Html, html, type Part } from './html.js';
import { amount, badge, overviewUrl, placeLink, type Scene, storesOf, type View, withCode } from './parts.js';
import { table } from './table.js';
import { traceNotes } from './trace.js';

const SHOWN_RESOURCES = 10;
const NAMED_RESOURCES = 3;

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

/** Returned instead of a cell when the figure cannot be measured with the way the resource is monitored. */
interface Unmeasured {
  /** The setting or source that the figure needs. */
  readonly needs: string;
  /** Replaces `needs` where `--trace` is set already. */
  readonly ifTraced?: string;
  /** Replaces `needs` where the sample mode is `watch` already. */
  readonly ifWatched?: string;
}

const WATCH: Unmeasured = { needs: '--sample-mode watch', ifWatched: 'change notifications for these keys' };
const JOINED_CALLS: Unmeasured = {
  needs: 'calls that the trace can tell from their retries (“Hot locks” has the refused attempts)',
};
const CPU: Unmeasured = { needs: 'more CPU for the exporter' };
const REPORTS: Unmeasured = { needs: 'the reports of the lock client' };
const FULL_TRACE: Unmeasured = {
  needs: '--trace auto',
  ifTraced: 'a call while the trace runs all the time',
};
const TRACE: Unmeasured = { needs: '--trace auto', ifTraced: 'a running trace, and random tokens' };

interface NumberColumn {
  readonly title: string;
  readonly cell: (row: ResourceFigures) => Html | Unmeasured;
  readonly by: (row: ResourceFigures) => number | null | undefined;
}

/** The numeric columns of the table, beginning with the four key figures. */
const NUMBERS: readonly NumberColumn[] = [
  {
    title: 'Failure rate',
    cell: failedCell,
    by: ({ calls, outcomes }) => calls && (outcomes?.failed ?? 0) / calls,
  },
  { title: 'Lease used, P99', cell: leaseCell, by: ({ leaseUseP99 }) => leaseUseP99?.above },
  { title: 'Unlock returned 0', cell: notOwnedCell, by: ({ notOwned }) => notOwned },
  { title: 'Renewals a minute', cell: renewalsCell, by: ({ renewals }) => renewals },
  { title: 'Lost', cell: lostCell, by: ({ lost, overruns }) => lost || (overruns ?? lost) },
  { title: 'Expired', cell: expiredCell, by: ({ allExpired }) => allExpired },
  { title: 'Longest hold', cell: longestCell, by: ({ longestHold }) => longestHold?.holdMs },
  { title: 'Last grant', cell: grantCell, by: ({ sinceGrantMs }) => sinceGrantMs },
];

/**
 * Renders a table with one row for each resource, the worst first. A column that is measured for no resource is left
 * out, and a note below the table says what it needs.
 * @param view makes the table sortable
 */
export function resourcesSection(scene: Scene, view?: View): Html {
  const rows = rankedRows(scene);
  const limit = view?.all ? rows.length : SHOWN_RESOURCES;
  const isTraced = scene.stores.every(({ trace }) => trace.setting !== 'off');
  const isWatched = isTraced || rows.some(({ sources }) => sources.includes('watch'));
  const numbers = NUMBERS.map((column) => {
    const gaps = rows.flatMap((row) => {
      const cell = column.cell(row);
      if (!('needs' in cell)) return [];
      return (isTraced && cell.ifTraced) || (isWatched && cell.ifWatched) || cell.needs;
    });
    return { ...column, gaps, isEmpty: gaps.length === rows.length };
  });
  const list = table(
    rows,
    [
      {
        title: 'Resource',
        kind: 'wide',
        by: ({ resource }) => resource,
        cell: (row) => nameCell(row, scene),
      },
      ...numbers.map(
        ({ title, cell, by, isEmpty }) =>
          !isEmpty && {
            title,
            by,
            kind: 'number' as const,
            cell: (row: ResourceFigures) => orDash(cell(row)),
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
  const missing = missingTexts(numbers);
  return html`<section>
<h2>Resources <small>last 15 minutes, or since the start</small></h2>
${list}
${rows.length > limit && html`<p class="note"><a href="${overviewUrl({ ...view, all: true })}">Show all ${rows.length} resources</a></p>`}
${rows.some(usesText) && WRONG_GUESS_NOTE}${sidecarNote(scene)}${traceNotes(scene.stores)}${rows.some(needsReports) && REPORT_LOSSES}
${missing.length > 0 && html`<p class="note">Not measured: ${missing.map((text, at) => [at > 0 && '; ', text])}.</p>`}
</section>`;
}

/** Builds the clauses of the note "Not measured": one for each missing prerequisite, with the columns that need it. */
function missingTexts(columns: readonly { title: string; gaps: readonly string[] }[]): Html[] {
  const all = columns.flatMap(({ title, gaps }) => [...new Set(gaps)].map((needs) => ({ needs, title })));
  return [...groupBy(all, ({ needs }) => needs)].map(
    ([needs, some]) =>
      html`${some.map(({ title }) => `“${title}”`).join(', ')} ${some.length > 1 ? 'need' : 'needs'} ${withCode(needs)}`,
  );
}

const WRONG_GUESS_NOTE = html`<p class="note">If a guess (“seems”) is wrong, set <code>hold-limit</code> or <code>kind: mutex</code> for the resource.</p>`;
const REPORT_LOSSES = html`<p class="note">Where the trace cannot run, your application can report each loss with <code>POST /v1/losses</code>.</p>`;

/**
 * Renders a note that some lock clients probably report to sidecars instead of this exporter. It is left out if no
 * other exporter is seen on that Redis, because the top of the page then warns of the missing reports.
 */
function sidecarNote({ resources, verdict }: Scene): Part {
  const warned = verdict.warnings.filter(({ statement }) => statement === UNHEARD.statement);
  const rows = resources.filter((row) => row.isUnheard && !warned.some(({ store }) => store === row.store));
  if (rows.length === 0) return undefined;
  const names = rows.map(({ resource }) => plainText(resource));
  return html`<p class="note">Lock clients of ${namesText(names, NAMED_RESOURCES)} do not report here. Other exporters use this Redis, so they probably report to sidecars or shards. This exporter reads their holds and their loss notes from Redis. Their calls and overlaps are in the dashboards.</p>`;
}

function needsReports({ paging, sources, reportsElsewhere }: ResourceFigures): boolean {
  if (reportsElsewhere) return false;
  return paging.pages !== 'yes' && sources.every((source) => source === 'watch' || source === 'sweep');
}

function usesText({ uses = [] }: ResourceFigures): string | false {
  const notes = uses.flatMap((use) => (use === 'mutex' ? [] : USE_NOTES[use]));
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
  if (figures.sources.includes('client')) return 'reported by the lock client';
  return figures.library === null ? 'library not known' : `library: ${libraryText(figures)}`;
}

function figure(value: string, detail?: Part, tone?: 'bad' | 'warn' | 'dim' | false): Html {
  return html`<span class="${tone}">${value}</span>${detail && html`<small>${detail}</small>`}`;
}

function dash(why?: string): Html {
  return figure('–', why, 'dim');
}

function orDash(cell: Html | Unmeasured): Html {
  return 'needs' in cell ? dash('not measured') : cell;
}

function lostCell({ lost, overruns, sources }: ResourceFigures): Html | Unmeasured {
  if (lost === null && overruns === null)
    return sources.includes('trace') ? dash('not all holders seen') : lateCommands(sources);
  // Take the maximum instead of the sum, because `lost` and `overruns` may count the same hold.
  const count = Math.max(lost ?? 0, overruns ?? 0);
  return figure(count.toLocaleString('en'), undefined, count > 0 && 'bad');
}

function expiredCell({ expired, allExpired: all = expired }: ResourceFigures): Html | Unmeasured {
  return all === null ? WATCH : figure(all.toLocaleString('en'), undefined, Boolean(expired) && 'warn');
}

function longestCell({
  longestHold,
  holds,
  isUncounted,
  reportsElsewhere,
}: ResourceFigures): Html | Unmeasured {
  if (longestHold === null && isUncounted) return CPU;
  if (longestHold === null && holds === null) return reportsElsewhere ? REPORTS : WATCH;
  if (longestHold === null) return dash('none measured');
  const { holdMs, leaseMs, hasExpired, isRunning } = longestHold;
  if (isRunning) return figure(measuredTime(holdMs), 'still held');
  const lease = leaseMs !== null && `lease ${leaseTime(leaseMs)}`;
  return hasExpired ? figure(`> ${leaseTime(holdMs)}`, lease, 'bad') : figure(measuredTime(holdMs), lease);
}

function grantCell({ sinceGrantMs }: ResourceFigures): Html {
  return sinceGrantMs === undefined ? dash('not measured') : figure(shortTime(sinceGrantMs), 'ago');
}

function leaseCell({
  leaseUseP99,
  holds,
  expired,
  isUncounted,
  reportsElsewhere,
}: ResourceFigures): Html | Unmeasured {
  if (holds === null && isUncounted) return CPU;
  if (holds === null) return reportsElsewhere ? REPORTS : WATCH;
  if (leaseUseP99 === null) return dash(holds === 0 ? 'none measured' : 'lease not known');
  const { above, atMost } = leaseUseP99;
  const percent = (ratio: number) => `${Math.round(ratio * 100)}%`;
  const basis = amount(holds, 'hold');
  if (atMost === null || above >= 1) return figure(`> ${percent(above)}`, basis, 'bad');
  // Redis shows a hold only until its expiry, so the work may have taken longer.
  if (atMost >= 1 && expired) return figure('all of it', basis, 'warn');
  return figure(`≤ ${percent(atMost)}`, basis, above >= TROUBLE_LIMITS.nearLease && 'warn');
}

function renewalsCell({
  renewals,
  periodMs,
  reportsElsewhere,
  isUncounted,
}: ResourceFigures): Html | Unmeasured {
  if (isUncounted) return CPU;
  if (renewals === null) return reportsElsewhere ? REPORTS : WATCH;
  const perMinute = (renewals * 60_000) / Math.max(1000, periodMs);
  return figure(Number(perMinute.toPrecision(2)).toLocaleString('en'), renewals > 0 && 'a minute');
}

function failedCell({
  calls,
  outcomes,
  sources,
  reportsElsewhere,
  traceProblem,
}: ResourceFigures): Html | Unmeasured {
  if (calls === null && traceProblem === 'overloaded') return CPU;
  if (calls === null && reportsElsewhere) return REPORTS;
  if (calls === null) return sources.includes('trace_always') ? JOINED_CALLS : FULL_TRACE;
  if (calls === 0 || outcomes === undefined) return dash('no calls');
  const others = CALL_OUTCOMES.filter((outcome) => outcome !== 'failed' && outcomes[outcome] > 0).map(
    (outcome) => html`<small>${percentText(outcomes[outcome] / calls)} ${outcome}</small>`,
  );
  return html`${figure(percentText(outcomes.failed / calls), `of ${amount(calls, 'call')}`)}${others}`;
}

function notOwnedCell({ notOwned, unmatched, sources }: ResourceFigures): Html | Unmeasured {
  if (notOwned && unmatched)
    return figure(
      notOwned.toLocaleString('en'),
      `${unmatched.toLocaleString('en')} by a bug`,
      notOwned > unmatched ? 'bad' : 'warn',
    );
  if (notOwned !== null) return figure(notOwned.toLocaleString('en'), undefined, notOwned > 0 && 'bad');
  if (sources.includes('trace')) return dash('not all holders seen');
  return lateCommands(sources);
}

/** Says what is missing to detect holders that send a command after their lock is gone. */
function lateCommands(sources: readonly Source[]): Unmeasured {
  return sources.includes('trace_always') ? { needs: 'releases with a random token' } : TRACE;
}

function pagingCell({ pages, text, isInferred }: Paging, state: 'open' | 'closed'): Html {
  if (pages === 'yes')
    return html`<div class="why">${isInferred ? 'Usually' : PAGING_WORDS[pages]}<small>${withCode(capital(text))}.</small></div>`;
  return html`<details class="why"${state === 'open' && html` open`}><summary class="warn">${PAGING_WORDS[pages]}</summary><small>${withCode(capital(text))}.</small></details>`;
}
