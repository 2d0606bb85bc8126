import { type HeldNow, heldText } from '../history/held-text.js';
import { orderByServer } from '../history/order-by-server.js';
import { timelineText } from '../history/timeline-text.js';
import { frame } from './frame.js';
import { html } from './html.js';
import type { PageTimeline } from './ports.js';
import { timelinePicture } from './timeline-picture.js';

/**
 * The page of one lock: its holds as a picture, and its history as text.
 * @param owner the hold to show
 * @param held shown instead of an empty history
 */
export function lockPage(
  timeline: PageTimeline,
  store: string,
  owner: string | undefined,
  held?: HeldNow,
): string {
  const { lock, entries } = timeline;
  const pictures = orderByServer(entries).map((server) => timelinePicture(server, owner));
  const history = held ? heldText(held) : timelineText({ ...timeline, store });
  const body = html`<header>
<h1>Lock ${lock}</h1>
<a href="/">All locks</a>
${owner && html`<a href="/lock/${lock}">Its latest holds</a>`}
</header>
<main>
${pictures.some(Boolean) && html`<h2>Who held it, by Redis’s clock</h2>`}
${pictures.map((picture) => picture && html`<div class="scroll" tabindex="0" role="region" aria-label="Holds">${picture}</div>`)}
${
  pictures.some(Boolean) &&
  html`<p class="dim">Narrow bar: the work, dashed while it goes on. Wide bar: the lease, empty where the lock was released before its end. Narrow bar alone:
work without the lock. Shade behind all: two worked at once. Line: renewed. ◆ commit. ✕ the holder learned of its loss.</p>`
}
<h2>Its history</h2>
${entries.length === 0 ? html`<p>${history}</p>` : html`<div class="scroll" tabindex="0" role="region" aria-label="History"><pre>${history}</pre></div>`}
</main>`;
  return frame({ title: `Lock ${lock}`, body });
}
