import type { LossFacts } from '../../contract/loss-cause.js';
import type { Party } from '../../exporter/findings/finding.js';
import type { ExpiredHold, ShownFinding } from '../../exporter/findings/shown-finding.js';
import type { TimelineEntry } from '../../exporter/findings/timeline.js';
import type { Answers } from '../../exporter/http/answers.js';
import type { StatusAnswer } from '../../exporter/main.js';
import type { ResourceFigures } from '../../exporter/model/figures.js';
import type { LastSample } from '../../exporter/sources/sweep/sampler.js';
import type { LocksAnswer, ShownLock } from '../../exporter/store/queries/locks-answer.js';
import type { Reason, Verdict } from '../../exporter/store/queries/verdict.js';
import type { Trouble } from '../../exporter/store/troubles/troubles.js';

/** The definitions of `schema/api.json`. One in lower case is the response of the route with that name. */
export interface ApiTypes {
  verdict: Verdict;
  findings: ReturnType<Answers['findings']>;
  /** The response of `/api/v1/findings/ID`. */
  OneFinding: NonNullable<ReturnType<Answers['finding']>>;
  timeline: Omit<ReturnType<Answers['timeline']>, 'hidden'>;
  resources: ReturnType<Answers['resources']>;
  hot: ReturnType<Answers['hot']>;
  locks: LocksAnswer;
  status: StatusAnswer;
  Reason: Reason;
  Trouble: Trouble;
  /** A field that does not apply to the finding's kind is null, or absent if it is optional. */
  Finding: ShownFinding;
  Party: Party;
  /** `event.json` describes these fields, in the event `lost`. */
  Loss: LossFacts;
  Hold: ExpiredHold;
  /** `event.json` describes the fields that are copied from a client's event. */
  Entry: TimelineEntry;
  /** A count is null if the exporter cannot measure it. */
  Resource: ResourceFigures;
  HotLock: ReturnType<Answers['hot']>['locks'][number];
  HeldLock: ShownLock;
  /** `mode` is the value of `--sample-mode`. With `off`, there are no other fields. */
  Sampler: StatusAnswer['sampler'];
  Sample: LastSample;
  Ingest: StatusAnswer['ingest'];
  Ledger: StatusAnswer['ledger'];
  Store: StatusAnswer['stores'][number];
  Listeners: StatusAnswer['listeners'];
}
