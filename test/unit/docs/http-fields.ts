import { readFileSync } from 'node:fs';
import type { LossFacts } from '../../../contract/loss-cause.js';
import type { OverlapProof, Party } from '../../../exporter/findings/finding.js';
import type { FINDING_KINDS } from '../../../exporter/findings/kinds.js';
import type { ExpiredHold, ShownFinding } from '../../../exporter/findings/shown-finding.js';
import type { TimelineEntry } from '../../../exporter/findings/timeline.js';
import type { StatusAnswer } from '../../../exporter/main.js';
import type { ResourceFigures } from '../../../exporter/model/figures.js';
import type { LastSample, SamplerState } from '../../../exporter/sources/sweep/sampler.js';
import type { StoreAnswers } from '../../../exporter/store/queries/answers.js';
import type { LocksAnswer, ShownLock } from '../../../exporter/store/queries/locks-answer.js';
import type { Reason, Verdict } from '../../../exporter/store/queries/verdict.js';
import type { Trouble } from '../../../exporter/store/troubles/troubles.js';

/** The type that the table under each heading of `http-api.md` describes. */
interface Tables {
  verdict: Verdict;
  'A reason': Reason;
  'A trouble': Trouble;
  findings: ReturnType<StoreAnswers['findings']>;
  'A finding': ShownFinding;
  'A party': Party;
  'A loss': LossFacts;
  'A hold': ExpiredHold;
  Kinds: typeof FINDING_KINDS;
  'Proofs of an overlap': Record<OverlapProof, unknown>;
  timeline: ReturnType<StoreAnswers['timeline']>;
  'An entry': TimelineEntry;
  resources: ResourceFigures;
  hot: ReturnType<StoreAnswers['hot']>;
  'A hot lock': ReturnType<StoreAnswers['hot']>['locks'][number];
  locks: LocksAnswer;
  'A held lock': ShownLock;
  status: StatusAnswer;
  'The sampler': SamplerState & { readonly mode: string };
  'A sample': LastSample;
  Ingest: StatusAnswer['ingest'];
  'The ledger': StatusAnswer['ledger'];
  'A store': StatusAnswer['stores'][number];
  Listeners: StatusAnswer['listeners'];
}

export type Heading = keyof Tables;

const PAGE = readFileSync(new URL('../../../docs/reference/http-api.md', import.meta.url), 'utf8');

/** The meaning of each field in the table under a heading. */
export function documentedFields(heading: Heading): Record<string, string> {
  const section = PAGE.split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const rows = [...section.matchAll(/^\| (`.+?) \| (.+) \|$/gm)];
  return Object.fromEntries(
    rows.flatMap(([, names = '', meaning = '']) =>
      (names.match(/\w+/g) ?? []).map((name) => [name, meaning]),
    ),
  );
}
