import { libraryById } from '../../libraries/all.js';
import { MESSAGES } from '../../model/log.js';
import type { StoreState } from '../state.js';

const WHAT_THE_TRACE_ADDS =
  'For the locks of other libraries, --trace auto also pages for late holders where connections come and go, and counts failed calls and "unlock returned 0".';

/** Suggests the trace once, when a lock of another library appears. The trace adds nothing for our lock client. */
export class TraceHint {
  #isLogged = false;

  /** Call it every second. */
  tick({ settings, coverage, log }: StoreState): void {
    if (this.#isLogged || settings.sampleMode !== 'watch' || settings.trace !== 'off') return;
    this.#isLogged = coverage.all
      .values()
      .some(({ hasUnmarked, library }) => hasUnmarked && !libraryById(library)?.isOwnClient);
    if (this.#isLogged) log.info(MESSAGES.notTracing, { hint: WHAT_THE_TRACE_ADDS });
  }
}
