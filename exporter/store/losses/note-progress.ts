import { z } from 'zod';
import { type RedisTarget, serverKey } from '../../config/redis-url.js';

/** Lower than the id of any entry in a stream. */
const BEFORE_ALL = '0-0';

export const savedNoteProgressSchema = z.object({
  /** Id of the stream entry up to which all loss notes were applied. */
  lastId: z.string().regex(/^\d+-\d+$/),
  /** The databases of this server whose notes were read. It is saved only if no other database had any. */
  databases: z.array(z.int()).optional(),
});
export type SavedNoteProgress = z.infer<typeof savedNoteProgressSchema>;

type Known = Partial<SavedNoteProgress> & { readId?: string };

interface ProgressState {
  readonly settings: { readonly redisUrl: RedisTarget };
  readonly sampling: { readonly noteSearch?: { readonly isWorking: boolean } | undefined } | undefined;
  /** The stores of the same Redis server. */
  readonly serverStores: readonly ProgressState[];
  readonly noteProgress: NoteProgress;
}

/**
 * Remembers how far the loss notes of one database were applied, also across a restart with `--state-dir`. This tells a
 * note that nobody has read from one whose finding is gone. Without that knowledge, no note counts as unread.
 *
 * It compares stream ids, because they rise with each entry, whatever the clocks of Redis and the exporter do.
 */
export class NoteProgress {
  readonly #state: ProgressState;
  #stream: string | undefined;
  #known: Known = {};

  constructor(state: ProgressState) {
    this.#state = state;
  }

  /** Id of the last entry that this run has read, or else that an earlier run has applied. Undefined if not known. */
  get readId(): string | undefined {
    const { readId, lastId } = this.#current;
    const { settings, serverStores } = this.#state;
    // A database that got its first note while the exporter was down has no saved state of its own.
    const hadNone = ({ noteProgress }: ProgressState) =>
      noteProgress.#current.databases?.includes(settings.redisUrl.db) === false;
    return readId ?? lastId ?? (serverStores.some(hadNone) ? BEFORE_ALL : undefined);
  }

  /** Records a read of the stream. @param id its last entry; undefined if it returned none */
  read(id = this.readId ?? BEFORE_ALL): void {
    this.#current.readId = id;
  }

  /** Records that all entries up to this one were applied. */
  applied(id: string | undefined): void {
    if (id !== undefined) this.#current.lastId = id;
  }

  save(): SavedNoteProgress | undefined {
    const { sampling, serverStores } = this.#state;
    const { lastId, databases: earlier } = this.#current;
    if (lastId === undefined) return undefined;
    if (!sampling?.noteSearch?.isWorking && earlier === undefined) return { lastId };
    const databases = new Set([
      ...(earlier ?? []),
      ...serverStores.map(({ settings }) => settings.redisUrl.db),
    ]);
    return { lastId, databases: [...databases] };
  }

  restore(saved: SavedNoteProgress | undefined): void {
    Object.assign(this.#current, saved);
  }

  /** Progress in the current stream. A reload of the settings may have changed the address. */
  get #current(): Known {
    const { redisUrl } = this.#state.settings;
    const stream = `${serverKey(redisUrl)} ${redisUrl.db}`;
    if (stream !== this.#stream) this.#known = {};
    this.#stream = stream;
    return this.#known;
  }
}

/** Whether the stream entry `id` was added after `other`. */
export function isAfter(id: string, other: string): boolean {
  const [[ms = 0, sequence = 0], [otherMs = 0, otherSequence = 0]] = [partsOf(id), partsOf(other)];
  return ms === otherMs ? sequence > otherSequence : ms > otherMs;
}

function partsOf(id: string): number[] {
  return id.split('-').map(Number);
}
