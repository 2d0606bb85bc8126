import type { Clock } from '../../../contract/clock.js';
import { NOTES_KEY } from '../../../contract/loss-notes.js';
import { RECENT_MS } from '../../model/figures.js';
import { type Log, logThrottle } from '../../model/log.js';
import { NOTE_RIGHTS } from '../../redis/rights.js';
import type { NoteProblem } from '../../sources/notes/note-stream.js';
import type { RedisSources } from '../../sources/redis-sources.js';
import type { Coverage } from './coverage.js';

interface Notice {
  readonly statement: string;
  readonly advice: string;
}

const UNREAD = 'the loss notes of lock clients cannot be read';
const DELETE_IT = `Find out who else writes ${NOTES_KEY}, and delete that key.`;
const PROBLEMS: Readonly<Record<NoteProblem, Notice>> = {
  refused: {
    statement: `${UNREAD}, because Redis refuses that`,
    advice: `Give the exporter’s Redis user ${NOTE_RIGHTS}, so that a loss also pages if its process or pod ends. A user with ~* needs only the command. The exporter tries again after 15 minutes, or at a reload.`,
  },
  wrong_type: { statement: `${UNREAD}, because their key is no stream`, advice: DELETE_IT },
  too_large: { statement: `${UNREAD}, because their stream is too large`, advice: DELETE_IT },
};
const SKIPPED: Notice = {
  statement: 'loss notes were skipped, because this exporter does not select their keys',
  advice:
    'That is as intended if the locks are another team’s. Otherwise select them with --key-prefix or --key-pattern, including any `keyPrefix`, and check --ignore.',
};

interface StatusState {
  readonly clock: Clock;
  readonly log: Log;
  readonly coverage: Coverage;
  readonly notes: RedisSources['notes'];
}

/**
 * Warns in the log and the web UI when loss notes cannot be read or are skipped. A loss note is a record of a lost lock
 * that our lock client writes to a Redis stream.
 */
export class NoteStatus {
  readonly #state: StatusState;
  #logged: { readonly problem: Notice | undefined; readonly level: string } | undefined;
  readonly #skipped = { unlogged: 0, unselectedMs: -Infinity };
  readonly #mayLogSkipped = logThrottle(RECENT_MS);

  constructor(state: StatusState) {
    this.#state = state;
  }

  /** Records a skipped note. The web UI warns about it unless the user excluded its key with `--ignore`. */
  skipped(why: 'ignored' | 'unselected'): void {
    this.#skipped.unlogged += 1;
    if (why === 'unselected') this.#skipped.unselectedMs = this.#state.clock.monoMs();
  }

  warnings(): Notice[] {
    const problem = this.#problem();
    const hasSkipped = this.#state.clock.monoMs() - this.#skipped.unselectedMs < RECENT_MS;
    return [...(problem && this.#hasClients() ? [problem] : []), ...(hasSkipped ? [SKIPPED] : [])];
  }

  /** Logs each problem once, and skipped notes at most every 15 minutes. */
  log(): void {
    const { log, clock } = this.#state;
    const [problem, skipped] = [this.#problem(), this.#skipped];
    const level = problem && this.#hasClients() ? 'warn' : 'info';
    if (problem !== this.#logged?.problem || (level === 'warn' && this.#logged?.level !== level)) {
      if (problem) log[level](problem.statement, { hint: problem.advice });
      this.#logged = { problem, level };
    }
    if (skipped.unlogged === 0 || !this.#mayLogSkipped(clock.monoMs())) return;
    log.info(SKIPPED.statement, { notes: skipped.unlogged, hint: SKIPPED.advice });
    skipped.unlogged = 0;
  }

  #problem(): Notice | undefined {
    const state = this.#state.notes?.state ?? 'unknown';
    return state === 'ok' || state === 'unknown' ? undefined : PROBLEMS[state];
  }

  /**
   * Whether our lock client is in use. If not, unreadable notes deserve no warning, because other libraries write none.
   */
  #hasClients(): boolean {
    return [...this.#state.coverage.all.values()].some(({ isMarked, hasClient }) => isMarked || hasClient);
  }
}
