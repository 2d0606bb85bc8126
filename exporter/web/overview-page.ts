import { plainText, shortTime } from '../text/plain-text.js';
import { frame } from './frame.js';
import { type Html, html } from './html.js';
import type { PageExpiries, PageFinding, PageLock, PageLocks, PageParty, PageStatus } from './ports.js';
import { judgeLocks } from './verdict.js';

export interface OverviewData {
  readonly status: PageStatus;
  readonly findings: readonly PageFinding[];
  readonly locks: PageLocks;
  readonly expiries?: PageExpiries | undefined;
  readonly nowMs: number;
  /** Show only locks of this resource. */
  readonly resource: string | undefined;
  /** Automatic refresh is off. */
  readonly isStill: boolean;
}

const REFRESH_S = 10;
const SHOWN_FINDINGS = 10;

const FOUND: Readonly<Record<string, string>> = {
  overlap: 'Two worked at once',
  split_brain: 'Two masters granted it',
  lost: 'Lock lost during the work',
  ghost_holder: 'Holder does not know that its lock is gone',
  abandoned: 'Holder fell silent',
  zombie_renewal: 'Renewed after its release',
  fence_regression: 'Fence went back',
};

const CAUSES: Readonly<Record<string, string>> = {
  pause: 'the process stood still',
  slow_work: 'the work took longer than the lease',
  renewal_failed: 'renewals failed',
  server_changed: 'another Redis server answered',
  deleted: 'the key was deleted or evicted',
};

/** The page at `/`: are locks safe now, what was found, and which locks are held. */
export function overviewPage(data: OverviewData): string {
  const { status, findings, nowMs, isStill } = data;
  const { answer, text, blindSpots } = judgeLocks(findings, status, nowMs, data.expiries);
  const body = html`<header>
<h1>Redis locks of ${status.store}</h1>
<span>exporter ${status.version}, up for ${shortTime(status.uptimeS * 1000)}</span>
${isStill ? html`<a href="/">Refresh every ${REFRESH_S} s</a>` : html`<a href="/?still">Stop refreshing</a>`}
</header>
<main>
<section class="verdict ${answer}" aria-label="Are locks safe now?">
<p>${text}</p>
${blindSpots.length > 0 && html`<ul>${blindSpots.map((spot) => html`<li>${spot}</li>`)}</ul>`}
</section>
${findings.length > 0 && findingsSection(findings, nowMs)}
${status.sampler.status === 'ok' && locksSection(data)}
</main>`;
  return frame({
    title: `${answer === 'yes' ? '✓' : '!'} Redis locks`,
    refreshS: isStill ? undefined : REFRESH_S,
    body,
  });
}

function findingsSection(findings: readonly PageFinding[], nowMs: number): Html {
  const rows = findings.slice(0, SHOWN_FINDINGS).map(
    ({ kind, foundAtMs, resource, lock, holder, other, cause }) => html`<tr>
<td class="number">${shortTime(nowMs - foundAtMs)} ago</td>
<td class="words"><a href="/lock/${lock}?owner=${holder.owner ?? ''}">${FOUND[kind] ?? kind}</a></td>
<td class="name">${plainText(resource)}</td>
<td class="name">${partyText(holder)}${other && html` and ${partyText(other)}`}</td>
<td class="words">${CAUSES[cause ?? ''] ?? ''}</td>
</tr>`,
  );
  return html`<section>
<h2>What was found</h2>
<div class="scroll" tabindex="0" role="region" aria-label="Findings">
<table>
<thead><tr><th class="number">When</th><th>What</th><th>Resource</th><th>Who</th><th>Probably because</th></tr></thead>
<tbody>${rows}</tbody>
</table>
</div>
${findings.length > SHOWN_FINDINGS && html`<p class="dim">The latest ${SHOWN_FINDINGS} of ${findings.length}; <a href="/api/v1/findings">all as JSON</a></p>`}
</section>`;
}

function locksSection({ locks: { matching, locks }, resource, isStill }: OverviewData): Html {
  const count = `${matching.toLocaleString('en')} ${matching === 1 ? 'lock' : 'locks'}`;
  return html`<section>
<h2>${count} held now${resource !== undefined && ` of ${plainText(resource)}`}</h2>
<form method="get" action="/">
${isStill && html`<input type="hidden" name="still">`}
<label>Resource <input name="resource" value="${resource ?? ''}"></label>
<button>Show</button>
</form>
${locks.length > 0 && locksTable(locks)}
${matching > locks.length && html`<p class="dim">The ${locks.length} most notable: without expiry first, then the longest held.</p>`}
</section>`;
}

function locksTable(locks: readonly PageLock[]): Html {
  const hasWaiters = locks.some(({ waiters }) => waiters !== null);
  const rows = locks.map(
    (lock) => html`<tr>
<td class="name"><a href="/lock/${lock.lock}?owner=${lock.owner ?? ''}">${keyOf(lock)}</a></td>
<td class="name">${plainText(lock.resource)}</td>
<td>${lock.library ?? ''}</td>
<td class="name">${holderText(lock)}</td>
<td class="number">${shortTime(lock.heldMs)}</td>
<td class="number">${lock.leftMs === null ? html`<span class="mark">! no expiry</span>` : shortTime(lock.leftMs)}</td>
<td class="number">${lock.renewals ?? ''}</td>
${hasWaiters && html`<td class="number">${lock.waiters ?? ''}</td>`}
</tr>`,
  );
  return html`<div class="scroll" tabindex="0" role="region" aria-label="Locks">
<table>
<thead><tr><th>Lock</th><th>Resource</th><th>Library</th><th>Holder</th><th class="number">Held</th><th class="number">Ends in</th>
<th class="number">Renewed</th>${hasWaiters && html`<th class="number">Waiting</th>`}</tr></thead>
<tbody>${rows}</tbody>
</table>
</div>`;
}

/** The key, where the exporter reveals it; else the lock id. */
function keyOf({ key, keyBase64, lock }: PageLock): string {
  return key === undefined ? (keyBase64 ?? lock) : plainText(key);
}

function holderText({ holder, owner, ownerInfo, key, keyBase64 }: PageLock): string {
  if (holder) return partyText({ ...holder, owner: owner ?? undefined });
  const info = Object.values(ownerInfo ?? {}).filter((value) => typeof value === 'string');
  // Where keys are not revealed, these texts are digests, which are of no use to a reader.
  const isRevealed = key !== undefined || keyBase64 !== undefined;
  return (isRevealed && plainText(info.join(' '))) || (owner?.slice(0, 8) ?? '');
}

function partyText({ app, instance, owner }: PageParty): string {
  return plainText([app, instance].filter(Boolean).join(' ')) || (owner?.slice(0, 8) ?? 'somebody');
}
