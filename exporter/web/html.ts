import { createHash } from 'node:crypto';

/** Text that is HTML already. */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A value in a template. `null`, `undefined` and `false` render as nothing. */
export type Part = Html | string | number | null | undefined | false | readonly Part[];

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Template tag that escapes every value except {@link Html}. */
export function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Html {
  return new Html(strings.map((text, at) => text + textOf(parts[at])).join(''));
}

function textOf(part: Part): string {
  if (part instanceof Html) return part.text;
  if (part === null || part === undefined || part === false) return '';
  if (typeof part === 'object') return part.map(textOf).join('');
  return String(part).replace(/[&<>"']/g, (character) => ENTITIES[character] ?? '');
}

/** The style of all pages. Colours have marks or words beside them, and text has a contrast of at least 4.5 to 1. */
const STYLE = `
:root{color-scheme:light dark;--text:#1b1f24;--dim:#59636e;--line:#dde2e8;--ground:#f6f7f9;--card:#fff;--link:#0b57b8;
--bad:#b92a12;--bad-tint:#fdece8;--warn:#7d5200;--warn-tint:#fdf3d4;--expiry:#c98a00;--hold:#4a7fc6}
@media(prefers-color-scheme:dark){:root{--text:#e6edf3;--dim:#9aa3ad;--line:#2e353e;--ground:#0d1117;--card:#161c24;--link:#85bcff;
--bad:#ff8f73;--bad-tint:#381c18;--warn:#ecc258;--warn-tint:#30270f;--expiry:#ecc258;--hold:#5f9be0}}
*{box-sizing:border-box}
body{margin:0 auto;max-width:78rem;padding:1rem 1.25rem 2rem;background:var(--ground);color:var(--text);font:15px/1.5 system-ui,sans-serif;overflow-wrap:anywhere}
h1{font-size:1.4rem;line-height:1.3;font-weight:600;margin:.6rem 0 .4rem}
summary{cursor:pointer}
h2,summary{font-weight:700;font-size:1.05rem;margin:1.4rem 0 .45rem}
h3{font-size:1rem;margin:0 0 .2rem;color:var(--tone)}
small,.note,footer{font-size:.82rem;font-weight:400;color:var(--dim)}
h2 small,h3 small{margin-left:.4rem}
.note{margin:.5rem 0 0}
footer{margin-top:2rem}
a{color:var(--link);text-decoration:none}
a:hover,p a,footer a{text-decoration:underline}
:focus-visible{outline:3px solid var(--link);outline-offset:2px}
code,.mono,pre{font-family:ui-monospace,monospace;font-size:.9em}
code{padding:.1em .3em;border-radius:4px;background:var(--ground)}
header{display:flex;flex-wrap:wrap;gap:.25rem 1.25rem;align-items:baseline;color:var(--dim)}
.brand{color:var(--text);font-weight:700;font-size:1.05rem}
.pause{font-size:.82rem}
:target{scroll-margin-top:3rem}
form,.search{display:flex;gap:.35rem;margin-left:auto}
input,button,.search span{font:inherit;font-size:.88rem;padding:.2rem .6rem;border:1px solid var(--dim);border-radius:6px;background:var(--card);color:var(--text)}
input,.search :first-child{width:15rem;min-width:0}.search :first-child{color:var(--dim);cursor:text}a.search:hover{text-decoration:none}button{cursor:pointer}
.safe{--tone:var(--link);--tint:var(--ground)}
.unsafe{--tone:var(--bad);--tint:var(--bad-tint)}
.unknown,.trouble{--tone:var(--warn);--tint:var(--warn-tint)}
.old{--tone:var(--dim)}.unjudged{--tone:var(--dim);--tint:var(--ground)}
.bad{color:var(--bad);font-weight:700}.warn{color:var(--warn);font-weight:700}.dim{color:var(--dim)}
.badge{display:inline-block;padding:.05rem .55rem;border-radius:1rem;background:var(--tint);color:var(--tone);font-size:.8rem;font-weight:600}
td .badge{white-space:nowrap}.named .badge{flex:none;width:8.6rem;text-align:center;padding-inline:0}
nav{display:flex;flex-wrap:wrap;gap:.35rem}
.card,.verdict{background:var(--card);border:1px solid var(--line);border-radius:8px}
.card{padding:.25rem 1rem;margin:0;overflow-x:auto}
.verdict{margin:1rem 0;padding:1rem 1.25rem;border-left:6px solid var(--tone)}
.verdict.unknown,.verdict.trouble{border-left-color:var(--expiry)}
.verdict>.badge{font-size:.95rem}
.verdict p{margin:.35rem 0 0}.verdict .lead{font-size:1.08rem;margin-bottom:.7rem}
.counts{display:grid;grid-template-columns:repeat(auto-fit,minmax(8.5rem,1fr));gap:0 .5rem;margin:.5rem 0}
.counts p{display:flex;flex-direction:column;padding:.45rem .65rem;border-radius:6px;background:var(--ground);color:var(--dim);overflow-wrap:anywhere}
.counts span{order:-1;font-size:.85rem}.counts span::first-letter{text-transform:uppercase}.counts b{font-size:1.35rem;line-height:2rem;color:var(--text)}
.verdict .now{margin:.6rem 0;padding:.5rem .7rem;border-radius:6px;background:var(--bad-tint);font-size:1.08rem}.now b{color:var(--bad)}
.verdict :is(.outage,.busy,.elsewhere){margin:.6rem 0;padding:.5rem .7rem;border-radius:6px;background:var(--warn-tint)}:is(.outage,.busy) b{color:var(--warn)}
.verdict .elsewhere{background:var(--ground)}
.verdict ul{margin:.8rem 0 0;padding:.7rem 0 0 1.1rem;border-top:1px solid var(--line);font-size:.88rem}
.verdict .cycle{margin:.35rem 0 0;padding-left:.7rem;list-style:none;border-left:2px solid}.verdict li p{margin-top:.15rem}
.verdict li::marker{color:var(--tone)}
table{border-collapse:collapse;width:100%;font-variant-numeric:tabular-nums}
th,td{padding:.4rem .8rem .4rem 0;text-align:left}
th:last-child,td:last-child{padding-right:0}
tr+tr,thead+tbody{border-top:1px solid var(--line)}
th{color:var(--dim);font-size:.8rem;font-weight:600;overflow-wrap:normal}
td small{display:block;font-size:.75rem;line-height:1.2}
.number{text-align:right}td.number{white-space:nowrap}td.number small{white-space:normal}
td.wide{min-width:13rem}td.wide:has(.named){min-width:17.5rem}td:not(.wide,.long){overflow-wrap:normal}td.long{font-size:.9rem}td>a{overflow-wrap:anywhere}td:not(.wide):has(>a){min-width:7rem}
th a{color:inherit;text-decoration:underline dotted;text-underline-offset:3px}th[aria-sort] a{color:var(--text)}
.why summary{margin:0;font-size:1em;font-weight:400;white-space:nowrap}.why summary.warn{font-weight:700}.why small{min-width:9rem;max-width:18rem}
.past h2{font-size:.95rem;color:var(--dim)}.past .card{background:none;border-width:1px 0 0;border-radius:0;padding-inline:0;font-size:.92rem}
.named{display:flex;gap:.6rem;align-items:center}
.facts{columns:2 24rem;column-gap:2.5rem;padding:.6rem 1rem}
.facts div{display:grid;grid-template-columns:7.5rem 1fr;padding:.15rem 0;break-inside:avoid;align-items:baseline}
dt{color:var(--dim);font-size:.8rem;font-weight:600}dd{margin:0;font-size:.9rem}
.group{padding:.65rem 0}.group+.group{border-top:1px solid var(--line)}
.group ul{margin:0;padding:0;list-style:none}
.group li{display:grid;grid-template-columns:2fr 3fr 7fr 6rem;gap:0 1rem;align-items:baseline;padding:.1rem 0}
.group li>:last-child{text-align:right}
pre{overflow-wrap:normal}.note+.card{margin-top:.5rem}
figure.card{padding:.75rem 1rem;overflow:hidden}.chart>svg{width:calc(100% - 3.25rem);margin-left:2.75rem}
svg{display:block;overflow:visible}
svg text{fill:var(--text);font:12px system-ui,sans-serif}
svg .who,svg .bad,svg .commit,svg .loss,svg .goes-on{paint-order:stroke;stroke:var(--card);stroke-width:3px}svg .chosen,svg .bad{font-weight:700}svg .narrow{display:none}
svg .dim{fill:var(--dim)}svg .bad{fill:var(--bad)}
.axis{stroke:var(--line)}.limit{stroke:var(--text);stroke-width:1.5}
figcaption{display:flex;flex-wrap:wrap;gap:0 1.1rem}
.key{display:inline-block;width:.75em;height:.75em;margin-right:.35em;border-radius:2px;background:var(--shape)}.sign{margin-right:.35em}
.work{--shape:var(--hold)}rect.unconfirmed,.key.unconfirmed{--shape:var(--hold);opacity:.4}.beyond{--shape:var(--bad)}.expiry{--shape:var(--expiry)}.overlap{--shape:var(--bad-tint)}.open{--shape:transparent}
rect{fill:var(--shape)}.key.overlap{border:1px solid var(--bad)}
rect.open{stroke:var(--hold);stroke-dasharray:4 3}.key.open{border:1px dashed var(--hold)}.beyond.open{--hold:var(--bad)}
line.renewal{stroke:var(--card);stroke-width:2}
path.dots{stroke:var(--shape);stroke-width:5;stroke-linecap:round;vector-effect:non-scaling-stroke}path.work{opacity:.7}.key.dots{border-radius:50%}
.mark circle{fill:var(--tone);stroke:var(--card)}.mark line{stroke:var(--tone);opacity:.35}
.mark text{fill:var(--card);font-size:11px;font-weight:700;text-anchor:middle}a.mark:hover{text-decoration:none}.mark:hover circle{stroke:var(--text)}
.sign.mark{color:var(--tone);font-weight:700}
@media(max-width:52rem){
body{padding:.75rem}h1{font-size:1.2rem}.verdict{padding:.85rem}.card,figure.card{padding-inline:.7rem}
form,.search{flex-basis:100%}input,.search :first-child{flex:1}.pause{margin-left:auto}.pause+.pause{margin-left:0}header{column-gap:.8rem}
.group li{display:flex;flex-wrap:wrap;gap:0 .75rem;padding:.3rem 0}
.facts div{grid-template-columns:6.5rem 1fr}
svg .who{display:none}svg .narrow{display:inline}svg .who,svg .bad{font-size:10.5px}path.dots{stroke-width:3.5}}
@media(max-width:30rem){svg .second{display:none}}
@media(max-width:72rem){
.list thead{display:none}.list,.list tbody,.sorts thead{display:block;border:0}
.list.sorts thead tr{padding:.3rem 0;gap:0 .8rem;border-bottom:1px solid var(--line)}.sorts th{padding:.15rem 0;font-size:.75rem}.sorts th:not(.sort){display:none}
.sorts thead tr::before{content:"Sort by";align-self:center;color:var(--dim);font-size:.75rem}
.why{display:inline-block;vertical-align:top}.why small{display:block;margin:0;max-width:none}
.list tr{display:flex;flex-wrap:wrap;gap:.15rem 1rem;padding:.55rem 0;font-size:.88rem}
.list td{padding:0;text-align:left}.card .list tbody td{min-width:0;max-width:100%;overflow-wrap:anywhere;white-space:normal}
.list td::before{content:attr(data-title) " ";color:var(--dim);font-size:.75rem}
.list td.number::before{content:attr(data-title) ": "}
.list td.wide{flex-basis:100%;font-size:1rem}.list td.wide::before{display:none}
td small{display:inline;margin-left:.35rem}.named .badge{width:auto;padding-inline:.55rem}}
`;

const STYLE_HASH = createHash('sha256').update(STYLE).digest('base64');

/**
 * The Content-Security-Policy of all pages: they load nothing, run no script, and cannot be embedded in another page.
 */
export const SECURITY_POLICY = [
  "default-src 'none'",
  `style-src 'sha256-${STYLE_HASH}'`,
  "form-action 'self'",
  "base-uri 'none'",
  "frame-ancestors 'none'",
].join('; ');

/**
 * Rewrites the links that begin with `/` to begin with the relative path `root`. User-supplied text cannot match the
 * pattern, because its quotes are escaped.
 */
export function relativeTo(root: string, page: string): string {
  return page.replaceAll(/( (?:href|action)="| content="\d+; url=)\//g, `$1${root}`);
}

interface PageFrame {
  readonly title: string;
  /**
   * Reloads the page; by default it is not reloaded. `url` is its own address without a fragment, because a browser
   * would otherwise only scroll to the fragment, and never reload.
   */
  readonly refresh?: { readonly afterS: number; readonly url: string };
  readonly body: Html;
}

/** Wraps the body in a complete HTML document. */
export function frame({ title, refresh, body }: PageFrame): string {
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
${refresh && html`<meta http-equiv="refresh" content="${refresh.afterS}; url=${refresh.url}">`}
<title>${title}</title>
<style>${new Html(STYLE)}</style>
</head>
<body>
${body}
</body>
</html>
`.text;
}
