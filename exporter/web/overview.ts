import { judgeFinding, rowOf } from '../findings/kinds.js';
import type { ShownFinding } from '../findings/shown-finding.js';
import type { Answers, Status } from '../http/answers.js';
import { groupBy } from '../model/basics.js';
import { RECENT_MS } from '../model/figures.js';
import type { FindingAnswer } from '../store/answers.js';
import { byAnswer, byGravity, type Verdict, worstOf } from '../store/verdict.js';
import { partyText, REVEAL_HINT, revealedKeyText } from '../text/names.js';
import { plainText, shortTime } from '../text/plain.js';
import { foundSection } from './found.js';
import { frame, type Html, html, type Part } from './html.js';
import { ANSWER_TEXTS, amount, overviewUrl, placeLink, type Scene, type View, withCode } from './parts.js';
import { holdsFigure } from './picture.js';
import { heldSection, hotSection, resourcesSection } from './tables.js';
import { verdictSection } from './verdict.js';

const ROWS = { short: 4, oneResource: 10, all: 100 } as const;

/** Figures appear in the first seconds after the start, so the page then reloads sooner. */
const REFRESH = { afterStartS: 2, startS: 10, usualS: 10 } as const;
const HELD_LOCKS = { short: 8, all: 100 } as const;
/** Enough hot locks to find those of one resource. */
const SEARCHED_HOT = 1024;

/** The page at `/`: whether locks are safe, the figures of each resource, findings, hot locks and held locks. */
export function overviewPage(
  answers: Pick<
    Answers,
    'status' | 'findings' | 'finding' | 'resources' | 'verdict' | 'hot' | 'locks' | 'discoveries'
  >,
  view: View,
  nowMs: number,
): string {
  const status = answers.status();
  const { resource } = view;
  const chosen = <T extends { readonly resource: string }>(items: readonly T[]) =>
    items.filter((one) => resource === undefined || one.resource === resource);
  const { findings: allFindings, keysRevealed, saving } = answers.findings();
  const [findings, resources] = [chosen(allFindings), chosen(answers.resources().resources)];
  const verdict = answers.verdict(resource);
  const scene: Scene = { stores: status.stores, verdict, findings, resources, nowMs };
  const worstId = verdict.reasons[0]?.finding?.id;
  const stores = status.stores.length > 1 ? 'several' : 'one';
  const hot = answers.hot(SEARCHED_HOT);
  const limit = HELD_LOCKS[view.all ? 'all' : 'short'];
  const locks = answers.locks({ ...(resource !== undefined && { resource }), limit });
  const isRead = status.stores.some(({ sampler }) => sampler.status === 'ok');
  const body = html`${header(status, view)}
<main>
${verdictSection(scene)}
${stores === 'several' && resource === undefined && storeLinks(status, verdict)}
${resources.length > 0 && resourcesSection(scene, view)}
${worstId !== undefined && worstSection(answers.finding(worstId))}
${findings.length > 0 && findingsSection(scene, view)}
${resources.length > 0 && hotSection({ ...hot, locks: chosen(hot.locks) }, stores, nowMs)}
${isRead && resources.length + locks.matching > 0 && heldSection(locks, stores, view)}
${foundSection(answers, view)}
${!['ok', 'off'].includes(saving) && html`<p class="warn">Findings are not being saved (${saving}): the log says what to do.</p>`}
</main>
<footer>${!keysRevealed && withCode(REVEAL_HINT)} Version ${status.version}, up for ${shortTime(status.uptimeS * 1000)}.
JSON: <a href="/api/v1/verdict">verdict</a>, <a href="/api/v1/resources">resources</a>, <a href="/api/v1/findings">findings</a>, <a href="/api/v1/status">status</a>.</footer>`;
  const refreshS = status.uptimeS < REFRESH.startS ? REFRESH.afterStartS : REFRESH.usualS;
  return frame({
    title: `${ANSWER_TEXTS[verdict.answer].word} · Redis locks`,
    refreshS: view.still ? undefined : refreshS,
    body,
  });
}

function header({ store, stores }: Status, view: View): Html {
  const storeName = view.store ?? (store === 'default' ? null : store);
  return html`<header>
<a class="brand" href="/">Redis locks</a>
${storeName !== null && html`<a href="${overviewUrl({ store: storeName })}">store ${storeName}</a>`}
${store === null && html`<span>${stores.length} stores</span>`}
${view.resource !== undefined && html`<span>resource <b>${plainText(view.resource)}</b></span>`}
<a class="last" href="${overviewUrl({ ...view, still: !view.still })}">${view.still ? 'Resume refresh' : 'Pause refresh'}</a>
</header>`;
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

/** The picture of the finding that the verdict names. */
function worstSection(finding: FindingAnswer | undefined): Part {
  if (finding === undefined) return undefined;
  const { id, lock, entries, holder } = finding;
  const figure = holdsFigure(entries, holder.owner, holder.grantUs);
  const who = partyText(holder);
  return (
    figure &&
    html`<section><h2>What happened <small><a class="mono" href="/finding/${id}">${revealedKeyText(finding) || lock}</a>${who && `, held by ${who}`}</small></h2>${figure}</section>`
  );
}

/** Findings by kind, and in each kind by resource, so that a storm takes one line. One resource's are listed singly. */
function findingsSection(scene: Scene, view: View): Html {
  const groups = [...groupBy(scene.findings, (one) => rowOf(one).title).values()].sort(
    ([a], [b]) => Number(isOld(a, scene)) - Number(isOld(b, scene)) || byGravity(a, b),
  );
  return html`<section>
<h2>Findings <small>as far as the exporter remembers</small></h2>
<div class="card">${groups.map((group) => kindGroup(group, scene, view))}</div>
</section>`;
}

function kindGroup(group: readonly [ShownFinding, ...ShownFinding[]], scene: Scene, view: View): Html {
  const [latest] = group;
  const isSingly = view.resource !== undefined;
  const rows = [
    ...groupBy(group, ({ id, store, resource }) =>
      JSON.stringify([store, resource, isSingly && id]),
    ).values(),
  ];
  const limit = ROWS[view.all ? 'all' : isSingly ? 'oneResource' : 'short'];
  const rest = view.all
    ? html`<a href="/api/v1/findings">all as JSON</a>`
    : html`<a href="${overviewUrl({ ...view, all: true })}">show more</a>`;
  return html`<div class="group">
<h3 class="${isOld(latest, scene) ? 'old' : judgeFinding(latest).answer}">${rowOf(latest).title} <small>${amount(group.length, 'finding')}</small></h3>
<ul>${rows.slice(0, limit).map((row) => findingLine(row, scene))}</ul>
${rows.length > limit && html`<p class="note">${rows.length - limit} more: ${rest}</p>`}
</div>`;
}

function findingLine(row: readonly [ShownFinding, ...ShownFinding[]], { stores, nowMs }: Scene): Html {
  const [finding] = row;
  const { id, lock, holder, foundAtMs } = finding;
  return html`<li><span>${placeLink(finding, stores.length > 1 ? 'several' : 'one')}${row.length > 1 && html` <span class="dim">× ${row.length}</span>`}</span>
<a class="mono" href="/finding/${id}">${revealedKeyText(finding) || lock}</a>
<span>${partyText(holder) || 'holder not known'}</span>
<span class="dim">${shortTime(nowMs - foundAtMs)} ago</span></li>`;
}

function isOld({ foundAtMs }: ShownFinding, { nowMs }: Scene): boolean {
  return nowMs - foundAtMs >= RECENT_MS;
}
