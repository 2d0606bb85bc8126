import { sumBy } from '../../../exporter/model/basics.js';
import type { Firing } from '../alerts.js';
import type { Application } from '../apps/application.js';
import type { Hold } from '../apps/truth.js';
import { MINUTE, timeText } from '../clock.js';
import { isResourceOf, PAGE_DUE_MS, type Recording } from '../recording.js';
import { nameOf } from '../scenario.js';
import { alertsForLoss, hasCause } from './causes.js';
import { dueForHang, dueForLoss, isHang } from './due.js';
import { measure } from './numbers.js';
import { linesOf, type Step, storyOf, suspectOf } from './story.js';
import { add, type Failure, NUMBER_NAMES, type NumberName, type Score, type Tally } from './tally.js';

/** A number fails if it is absent for more than this share of its time, and for more than a minute. */
const MAX_ABSENT_SHARE = 0.1;
const HANG_ALERT = 'RedisLockWatchdogRunaway';

/** Compares what the exporter and the rules have said with the truth. */
export function judge(recording: Recording, firings: readonly Firing[]): Score {
  return new Judge(recording, firings).score();
}

class Judge {
  readonly #recording: Recording;
  readonly #firings: readonly Firing[];
  readonly #tally: Tally;
  readonly #failures: Failure[] = [];

  constructor(recording: Recording, firings: readonly Firing[]) {
    const { world, apps, cost } = recording;
    this.#recording = recording;
    this.#firings = firings;
    this.#tally = {
      scenarios: apps.length,
      'incidents that struck no hold': sumBy(apps, (app) => app.unstruckIncidents),
      'simulated ms': world.lengthMs,
      commands: cost.commands,
      'MONITOR CPU ms': cost.monitorCpuMs,
    };
  }

  score(): Score {
    for (const firing of this.#firings) this.#judgeAlert(firing);
    for (const app of this.#recording.apps) {
      for (const hold of app.truth.losses) this.#judgeLoss(app, hold);
      for (const hold of app.truth.holds.filter(isHang)) this.#judgeHang(app, hold);
      for (const name of NUMBER_NAMES) this.#judgeNumber(app, name);
    }
    return { tally: this.#tally, failures: this.#failures };
  }

  #judgeAlert(firing: Firing): void {
    const { apps, world } = this.#recording;
    const { alert, pages, resource, fromMs, untilMs } = firing;
    const app = apps.find((one) => isResourceOf(one, resource));
    if (hasCause(firing, app ? [app] : resource === undefined ? apps : [], world)) return;
    const hold = app && suspectOf(app, fromMs);
    add(this.#tally, pages ? 'false pages' : 'needless tickets');
    const fires: Step = [fromMs, `${alert} fires for ${resource ?? 'the store'}, until ${timeText(untilMs)}`];
    const story = hold
      ? storyOf(app, hold, [fires])
      : [...linesOf([fires]), 'the exporter’s log (--log) may say why'];
    this.#fail(app, `${pages ? 'false page' : 'needless ticket'} ${alert}`, story);
  }

  /** An open page may be that of an earlier loss, so the hold must also have a finding of its own. */
  #judgeLoss(app: Application, hold: Hold): void {
    const account = this.#recording.accounts.get(hold);
    const due = dueForLoss(this.#recording, app, hold);
    const isEndVisible = due.apart === undefined || hold.end?.how !== 'deleted';
    if (account?.calledSafeMs !== undefined && isEndVisible) {
      add(this.#tally, 'false Safe');
      this.#fail(app, 'false Safe', storyOf(app, hold, [], account));
    }
    if (account?.findings === undefined) return;
    if (due.apart !== undefined) {
      add(this.#tally, `losses apart: ${due.apart}`);
      return;
    }
    const span = [Number(hold.end?.atMs), Number(hold.done?.atMs) + PAGE_DUE_MS] as const;
    const isPaged =
      account.findings.some(({ pages }) => pages) && this.#fires(app, alertsForLoss('page'), span, 'page');
    const hasTicket =
      account.findings.some(({ kind }) => kind === 'likely_lost') &&
      this.#fires(app, alertsForLoss('ticket'), span);
    const missed: Step = [span[1], `no ${due.owed} has come, although ${due.because}`];
    add(this.#tally, 'losses due');
    if (isPaged || (due.owed === 'page or ticket' && hasTicket)) add(this.#tally, 'losses reported');
    else this.#fail(app, 'missed loss', storyOf(app, hold, [missed], account));
  }

  #judgeHang(app: Application, hold: Hold): void {
    const due = dueForHang(hold);
    if (due.apart !== undefined) add(this.#tally, `hangs apart: ${due.apart}`);
    if (due.apart !== undefined || due.owed > this.#recording.world.lengthMs) return;
    const missed: Step = [due.owed, `${HANG_ALERT} has not fired, although ${due.because}`];
    add(this.#tally, 'hangs due');
    if (this.#fires(app, [HANG_ALERT], [hold.grantedMs + MINUTE, due.owed]))
      add(this.#tally, 'hangs reported');
    else this.#fail(app, 'missed hang', storyOf(app, hold, [missed]));
  }

  #judgeNumber(app: Application, name: NumberName): void {
    const { dueMs, absentMs, comparison } = measure(name, app, this.#recording);
    add(this.#tally, `${name}: due ms`, dueMs);
    add(this.#tally, `${name}: absent ms`, absentMs);
    if (absentMs > Math.max(MINUTE, MAX_ABSENT_SHARE * dueMs))
      this.#fail(app, `absent ${name}`, [`absent for ${absentMs / MINUTE} of ${dueMs / MINUTE} minutes`]);
    if (comparison === undefined) return;
    const { shown, truth, isWrong } = comparison;
    add(this.#tally, `${name}: compared`);
    add(this.#tally, `${name}: sum of errors`, Math.abs(shown - truth));
    if (!isWrong) return;
    add(this.#tally, `${name}: wrong`);
    this.#fail(app, `wrong ${name}`, [`shown ${shown.toFixed(3)}, true ${truth.toFixed(3)}`]);
  }

  /** Whether one of these alerts fires for the application, or for the store, at any time of the span. */
  #fires(
    app: Application,
    alerts: readonly string[],
    [from, until]: readonly [number, number],
    least?: 'page',
  ): boolean {
    return this.#firings.some(
      ({ alert, pages, resource, fromMs, untilMs }) =>
        alerts.includes(alert) &&
        (pages || least !== 'page') &&
        (resource === undefined || isResourceOf(app, resource)) &&
        fromMs <= until &&
        untilMs >= from,
    );
  }

  #fail(app: Application | undefined, check: string, story: readonly string[]): void {
    const scenario = app ? nameOf(app.scenario) : 'store';
    this.#failures.push({ world: this.#recording.world.name, scenario, check, story });
  }
}
