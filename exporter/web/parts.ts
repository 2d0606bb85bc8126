import type { ShownFinding } from '../findings/shown-finding.js';
import type { ResourceFigures } from '../model/figures.js';
import type { ShownKey } from '../model/revealed.js';
import type { Answer } from '../model/verdict.js';
import type { StoreStatus } from '../store/queries/status.js';
import type { Verdict } from '../store/queries/verdict.js';
import { revealedKeyText } from '../text/names.js';
import { plainText } from '../text/plain.js';
import { type Html, html, type Part } from './html.js';

/** Maximum length of a search text, in characters. */
export const MAX_SEARCH = 1024;

/** The symbol and the label of each status, so that colour is not the only way to tell them apart. */
export const ANSWER_TEXTS: Readonly<Record<Answer, { readonly mark: string; readonly word: string }>> = {
  unsafe: { mark: '✕', word: 'Unsafe' },
  unknown: { mark: '?', word: 'Not known' },
  trouble: { mark: '!', word: 'Needs attention' },
  safe: { mark: '○', word: 'No loss seen' },
  unjudged: { mark: '–', word: 'Not judged' },
};

/** The data of the overview, for the chosen store and resource. */
export interface Scene {
  readonly stores: readonly StoreStatus[];
  readonly verdict: Verdict;
  readonly resources: readonly ResourceFigures[];
  /** Records of locks that expired, were lost or had two holders, the latest first. */
  readonly findings: readonly ShownFinding[];
  readonly nowMs: number;
  /** Returns the CLI options that a suggested command needs to connect to this store's Redis. */
  readonly optionsOf: (store: string) => readonly string[];
}

/** The parameters of the overview. */
export interface View {
  readonly store?: string | undefined;
  readonly resource?: string | undefined;
  /** Only the losses of incidents are shown, if there are any. */
  readonly incident?: boolean;
  /** Lists are shown at full length. */
  readonly all?: boolean;
  /** Automatic refresh is off. */
  readonly still?: boolean;
  /** The table and the column to sort by. */
  readonly sort?: string | undefined;
}

/** @param place the id of the element to which the browser scrolls */
export function overviewUrl({ store, resource, incident, all, still, sort }: View, place?: string): string {
  const query = new URLSearchParams({
    ...(store && { store }),
    ...(resource && { resource }),
    ...(sort && { sort }),
  });
  const parts = [query.toString(), incident && 'incident', all && 'all', still && 'still'].filter(Boolean);
  return `/${parts.length > 0 ? `?${parts.join('&')}` : ''}${place ? `#${place}` : ''}`;
}

export type Stores = 'one' | 'several';

export function storesOf({ stores }: Pick<Scene, 'stores'>): Stores {
  return stores.length > 1 ? 'several' : 'one';
}

/** The top of every page. The search is posted, because a key in a URL would end up in logs. */
export function header(links: Part, searched = ''): Html {
  return html`<header>
<a class="brand" href="/">Redis locks</a>
${links}
<form role="search" method="post" action="/search"><input id="search" type="search" name="q" value="${searched}" maxlength="${MAX_SEARCH}" required placeholder="Key, resource or holder" aria-label="Key, resource or holder"><button>Search</button></form>
</header>`;
}

/**
 * The top of an overview that reloads itself. A reload would erase typed text, and only a script could put it off. So
 * the search field is a link to the paused page, where the real field has the focus.
 */
export function refreshingHeader(links: Part, view: View): Html {
  return html`<header>
<a class="brand" href="/">Redis locks</a>
${links}
<a class="search" href="${overviewUrl({ ...view, still: true }, 'search')}"><span>Key, resource or holder</span> <span>Search</span></a>
</header>`;
}

/** A link to the page of a resource, or of a store. */
export function placeLink({ store, resource }: View, stores: Stores): Html {
  const names = [(stores === 'several' || resource === undefined) && store, resource].filter(Boolean);
  return html`<a href="${overviewUrl({ store, resource })}">${plainText(names.join(' / '))}</a>`;
}

export function badge(answer: Answer): Html {
  const { mark, word } = ANSWER_TEXTS[answer];
  return html`<span class="badge ${answer}"><span aria-hidden="true">${mark}</span> ${word}</span>`;
}

/** Wraps `--flags` and text in backticks in `<code>`. Use it only for the exporter's own messages. */
export function withCode(text: string): Part {
  return text
    .split(/(`[^`]+`|--[a-z-]+(?: (?:after-expiry|always|auto|watch|off)\b)?)/)
    .map((piece, at) => (at % 2 === 0 ? piece : html`<code>${piece.replaceAll('`', '')}</code>`));
}

export const NOT_KNOWN = html`<span class="dim">–</span>`;

/** A link to the page of a lock. */
export function lockLink(lock: ShownKey & { readonly lock: string }): Html {
  return html`<a class="mono" href="/lock/${lock.lock}">${revealedKeyText(lock) || lock.lock}</a>`;
}

/**
 * Builds the legend of an SVG, with only the shapes whose CSS classes occur in it. Each entry shows its `mark`
 * character, or a colour swatch if it has none.
 */
export function legend(
  picture: Html,
  shapes: readonly (readonly [classes: string, text: string, mark?: string])[],
): Html[] {
  return shapes
    .filter(([classes]) => picture.text.includes(`class="${classes}"`))
    .map(
      ([classes, text, mark]) =>
        html`<span><span class="${mark ? 'sign' : 'key'} ${classes}">${mark}</span>${text}</span> `,
    );
}

export function periodText(ms: number): string {
  if (ms < 120_000) return amount(Math.max(1, Math.floor(ms / 1000)), 'second');
  return amount(Math.round(ms / 60_000), 'minute');
}

/** `1 hold`, `1,200 holds`. */
export function amount(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}
