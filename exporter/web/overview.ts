// The start page of the web UI. Its verdict says whether the locks were safe in the last 15 minutes. A finding is the
// record of one lock that expired, was lost or had two holders.

import { OTHER_RESOURCE } from '../../contract/resource.js';
import { repairList } from '../findings/repair.js';
import type { Answers, Status } from '../http/answers.js';
import { shortTime } from '../model/durations.js';
import type { FindingAnswer } from '../store/queries/answers.js';
import { byAnswer, type Verdict, worstOf } from '../store/queries/verdict.js';
import { cutListText } from '../text/cut-list.js';
import { REVEAL_HINT, revealedKeyText } from '../text/names.js';
import { plainText } from '../text/plain.js';
import { leaseChart } from './chart.js';
import { findingsSection } from './findings.js';
import { fixedNamesSection } from './fixed-names.js';
import { foundLink, guessesNote } from './found.js';
import { hotSection, SEARCHED_HOT } from './hot.js';
import { frame, Html, html, type Part } from './html.js';
import { heldSection } from './locks.js';
import {
  ANSWER_TEXTS,
  header,
  overviewUrl,
  refreshingHeader,
  type Scene,
  storesOf,
  type View,
  withCode,
} from './parts.js';
import { holdsFigure } from './picture.js';
import { findingsOfView, repairSection } from './repair.js';
import { resourcesSection } from './resources.js';
import { traceNotes } from './trace.js';
import { leadingAnswer, verdictSection } from './verdict.js';

/**
 * Maximum number of lines for each kind of finding: with a line per resource, with a line per finding, and after "show
 * more".
 */
const ROWS = { resource: 4, finding: 10, all: 100 } as const;

/** Figures appear in the first seconds after the start, so the page then reloads sooner. */
const REFRESH = { afterStartS: 2, startS: 10, usualS: 10 } as const;
const HELD_LOCKS = { short: 5, all: 100 } as const;
/** For this long after a grant, the next hold may have begun although its report has not arrived. */
const IN_USE_MS = 2000;

/** The page at `/`: the verdict, what is wrong or held now, the figures of each resource, and then the past. */
export function overviewPage(
  answers: Pick<
    Answers,
    | 'status'
    | 'findings'
    | 'finding'
    | 'resources'
    | 'verdict'
    | 'hot'
    | 'locks'
    | 'discoveries'
    | 'leaseUse'
    | 'commandOptions'
    | 'isMerged'
  >,
  view: View,
  nowMs: number,
): string {
  const status = answers.status();
  const { resource } = view;
  const isChosen = (name: string) =>
    (resource ?? name) === name || (resource === OTHER_RESOURCE && answers.isMerged(name));
  const chosen = <T extends { readonly resource: string }>(items: readonly T[]) =>
    items.filter((one) => isChosen(one.resource));
  const { findings: allFindings, keysRevealed, saving, ...cuts } = answers.findings();
  const cut = cutListText(cuts, resource, nowMs);
  const { resources: allResources } = answers.resources();
  const { own, only, findings } = findingsOfView(allFindings, view);
  const { rows, rest } = repairList(findings);
  const restCut = rows.length > 0 ? undefined : cut;
  const resources = chosen(allResources);
  const verdict = answers.verdict(resource, only);
  const scene: Scene = {
    stores: status.stores,
    verdict,
    findings,
    resources,
    nowMs,
    optionsOf: answers.commandOptions,
  };
  const worst = verdict.answer === 'unsafe' ? verdict.reasons[0]?.finding : undefined;
  const stores = storesOf(scene);
  const allHot = answers.hot(SEARCHED_HOT);
  const hot = { ...allHot, locks: chosen(allHot.locks) };
  const isInUse = resources.some(({ sinceGrantMs = Infinity }) => sinceGrantMs < IN_USE_MS);
  const held = { limit: HELD_LOCKS[view.all ? 'all' : 'short'], sorting: { name: 'held', view }, isInUse };
  const locks = answers.locks({
    ...(resource !== undefined && { resource }),
    limit: HELD_LOCKS.all,
    addsReported: true,
  });
  const isRead = status.stores.some(({ sampler }) => sampler.status === 'ok');
  // Held locks keep the names of merged resources, so an empty list for `__other__` does not mean that none is held.
  const showsHeld = isRead && (locks.matching > 0 || (resources.length > 0 && resource !== OTHER_RESOURCE));
  const moreLocks = html`${locks.matching > locks.locks.length && `This list has only the ${locks.locks.length} that are held longest. `}Locks in trouble or with waiters come first. ${!view.all && html`<a href="${overviewUrl({ ...view, all: true }, 'held')}">Show more</a>`}`;
  const links = [foundLink(answers, view), headerLinks(status, view)];
  const body = html`${view.still ? header(links) : refreshingHeader(links, view)}
<main>
${findings.length < own.length && html`<p class="note">This page leaves out the findings that belong to no incident. <a href="${overviewUrl({ ...view, incident: false })}">Show all ${own.length}</a></p>`}
${verdictSection(scene, resource === undefined && guessesNote(answers, view))}
${stores === 'several' && resource === undefined && storeLinks(status, verdict)}
${worst && worstSection(answers.finding(worst.endedId ?? worst.id))}
${rows.length > 0 && repairSection({ rows, stores, cut }, view)}
${showsHeld && heldSection(locks, stores, moreLocks, held)}
${resources.length > 0 ? resourcesSection(scene, view) : traceNotes(status.stores)}
<div class="past" id="findings">
${(rest.length > 0 || restCut !== undefined) && findingsSection({ ...scene, findings: rest }, { ...listingOf(view), cut: restCut })}
${resources.length > 0 && hotSection(hot, scene, view)}
${leaseChart(answers.leaseUse(resource), scene, nowMs - status.uptimeS * 1000)}
</div>
${fixedNamesSection(scene, allResources, view)}
${!['ok', 'off'].includes(saving) && html`<p class="warn">Findings are not being saved (${saving}): the log says what to do.</p>`}
</main>
<footer>${!keysRevealed && withCode(REVEAL_HINT)} Version ${status.version}, up for ${shortTime(status.uptimeS * 1000)}.
JSON: <a href="/api/v1/verdict">verdict</a>, <a href="/api/v1/resources">resources</a>, <a href="/api/v1/findings">findings</a>, <a href="/api/v1/status">status</a>.</footer>`;
  const refreshS = status.uptimeS < REFRESH.startS ? REFRESH.afterStartS : REFRESH.usualS;
  return frame({
    title: `${ANSWER_TEXTS[leadingAnswer(verdict)].word} · Redis locks`,
    ...(view.still
      ? { body: keepPaused(body) }
      : { body, refresh: { afterS: refreshS, url: overviewUrl(view) } }),
  });
}

/** Adds `still` to each link to an overview, except "Resume refresh", so that no section can forget it. */
function keepPaused({ text }: Html): Html {
  return new Html(
    text.replaceAll(/(?<!class="pause") href="\/(\?[^"#]*)?(?=["#])/g, (link, query?: string) =>
      /[?;]still$/.test(link) ? link : `${link}${query ? '&amp;' : '?'}still`,
    ),
  );
}

function headerLinks({ store, stores }: Status, view: View): Html {
  const storeName = view.store ?? (store === 'default' ? null : store);
  return html`${storeName !== null && html`<a href="${overviewUrl({ store: storeName })}">store ${storeName}</a>`}
${store === null && html`<span>${stores.length} stores</span>`}
${view.resource !== undefined && html`<span>resource <b>${plainText(view.resource)}</b></span>`}
${view.still && html`<span class="pause warn">Paused</span>`}
<a class="pause" href="${overviewUrl({ ...view, still: !view.still })}">${view.still ? 'Resume refresh' : 'Pause refresh'}</a>`;
}

function storeLinks({ stores }: Status, { reasons, resources }: Verdict): Html {
  const links = stores
    .map(({ store }) => ({
      store,
      answer: worstOf([...reasons, ...resources].filter((one) => one.store === store)),
    }))
    .sort(byAnswer)
    .map(({ store, answer }) => {
      const { mark, word } = ANSWER_TEXTS[answer];
      return html`<a class="badge ${answer}" href="${overviewUrl({ store })}" title="${word}">${mark} ${store}</a>`;
    });
  return html`<nav aria-label="Stores">${links}</nav>`;
}

/** Renders a chart of the holds around the finding that made the verdict "unsafe". */
function worstSection(finding: FindingAnswer | undefined): Part {
  if (finding === undefined) return undefined;
  const { id, lock } = finding;
  const figure = holdsFigure(finding, { finding });
  return (
    figure &&
    html`<section><h2>What happened <small><a class="mono" href="/finding/${id}">${revealedKeyText(finding) || lock}</a>, by Redis’s clock, UTC</small></h2>${figure}</section>`
  );
}

/** Chooses how to list findings: one line per resource, or one per finding if the page is filtered to one resource. */
function listingOf(view: View): Parameters<typeof findingsSection>[1] {
  const linePer = view.resource === undefined ? 'resource' : 'finding';
  if (view.all) {
    const rest = html`<a href="/api/v1/findings">all as JSON</a>`;
    return { linePer, limit: ROWS.all, rest };
  }
  return {
    linePer,
    limit: ROWS[linePer],
    rest: html`<a href="${overviewUrl({ ...view, all: true }, 'findings')}">show more</a>`,
  };
}
