import { NOTES_KEY } from '../../../contract/loss-notes.js';
import type { Log } from '../../model/log.js';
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
    advice: `Give the exporter’s Redis user ${NOTE_RIGHTS}, so that a loss also pages if its process exits at once. A user with ~* needs only the command. The exporter tries again after 15 minutes, or at a reload.`,
  },
  wrong_type: { statement: `${UNREAD}, because their key is no stream`, advice: DELETE_IT },
  too_large: { statement: `${UNREAD}, because their stream is too large`, advice: DELETE_IT },
};

interface StatusState {
  readonly log: Log;
  readonly coverage: Coverage;
  readonly notes: RedisSources['notes'];
  readonly ownNotes: RedisSources['notes'];
}

/**
 * Warns in the log and the web UI when loss notes cannot be read. A loss note is a record of a lost lock
 * that our lock client writes to a Redis stream.
 */
export class NoteStatus {
  readonly #state: StatusState;
  #logged: { readonly problem: Notice | undefined; readonly level: string } | undefined;

  constructor(state: StatusState) {
    this.#state = state;
  }

  /** A sidecar only logs the problem, because the reports of its clients still page. */
  warnings(): Notice[] {
    const problem = this.#problem();
    return problem && this.#state.notes && this.#hasClients() ? [problem] : [];
  }

  /** Logs each problem once. */
  log(): void {
    const { log } = this.#state;
    const problem = this.#problem();
    const level = problem && this.#hasClients() ? 'warn' : 'info';
    if (problem !== this.#logged?.problem || (level === 'warn' && this.#logged?.level !== level)) {
      if (problem) log[level](problem.statement, { hint: problem.advice });
      this.#logged = { problem, level };
    }
  }

  #problem(): Notice | undefined {
    const state = (this.#state.notes ?? this.#state.ownNotes)?.state ?? 'unknown';
    return state === 'ok' || state === 'unknown' ? undefined : PROBLEMS[state];
  }

  /**
   * Whether our lock client is in use. If not, unreadable notes deserve no warning, because other libraries write none.
   */
  #hasClients(): boolean {
    return [...this.#state.coverage.all.values()].some(({ isMarked, hasClient }) => isMarked || hasClient);
  }
}
