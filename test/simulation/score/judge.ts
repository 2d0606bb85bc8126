import { sumBy } from '../../../exporter/model/basics.js';
import type { Firing } from '../alerts.js';
import type { Application } from '../apps/application.js';
import { LOOK_ALIKES } from '../apps/look-alikes.js';
import { type Hold, isLost } from '../apps/truth.js';
import { MINUTE, timeText } from '../clock.js';
import { isResourceOf, PAGE_DUE_MS, type Recording } from '../recording.js';
import { type LookAlike, nameOf } from '../scenario.js';
import { SCRAPE_MS, type Series } from '../scrapes.js';
import { alertsForLoss, hasCause, isMisledByProxy } from './causes.js';
import { dueForHang, dueForLoss, isHang } from './due.js';
import { measure } from './numbers.js';
import { healthyVerdicts, isSafe, safeAfterLoss, safeDuringHang } from './safety.js';
import { linesOf, type Step, storyOf, suspectOf } from './story.js';
import { add, type Failure, NUMBER_NAMES, type NumberName, type Score, type Tally } from './tally.js';

/** A number fails if it is absent for more than this share of its time, and for more than a minute. */
const MAX_ABSENT_SHARE = 0.1;
/** An alert fires within this many scrapes after its counter has risen. */
const ALERT_DELAY_SCRAPES = 4;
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
    for (const firing of this.#firings.flatMap((one) => this.#byResource(one))) this.#judgeAlert(firing);
    for (const app of this.#recording.apps) {
      for (const hold of app.truth.losses) this.#judgeLoss(app, hold);
      for (const hold of app.truth.holds.filter(isHang)) this.#judgeHang(app, hold);
      for (const name of NUMBER_NAMES) this.#judgeNumber(app, name);
      this.#judgeVerdicts(app);
    }
    for (const name of this.#recording.world.lookAlikes ?? []) this.#judgeData(name);
    return { tally: this.#tally, failures: this.#failures };
  }

  /**
   * Splits the store's ticket for probable losses by the resources that counted one while it was open, so that the cause
   * or the proxy of one application does not excuse another's count. Other alerts stay as they are.
   */
  #byResource(firing: Firing): Firing[] {
    if (firing.alert !== 'RedisLockLikelyLost') return [firing];
    return this.#seriesOf('redis_lock_likely_lost_total').flatMap(({ labels, values }) => {
      const first = Math.floor(firing.fromMs / SCRAPE_MS) - ALERT_DELAY_SCRAPES;
      const rise = values.findIndex((value, at) => at >= first && value > Number(values[at - 1]));
      const fromMs = Math.max(firing.fromMs, rise * SCRAPE_MS);
      return rise < 0 || fromMs > firing.untilMs ? [] : [{ ...firing, resource: labels.resource, fromMs }];
    });
  }

  #judgeAlert(firing: Firing): void {
    const { apps, world } = this.#recording;
    const { alert, pages, resource, fromMs, untilMs } = firing;
    const app = apps.find((one) => isResourceOf(one, resource));
    const concerned = app ? [app] : resource === undefined ? apps : [];
    if (hasCause(firing, concerned, world)) return;
    const hold = app && suspectOf(app, fromMs);
    const isMisled = concerned.some((one) => isMisledByProxy(firing, one, world));
    const [count, check] = pages
      ? (['false pages', 'false page'] as const)
      : (['needless tickets', 'needless ticket'] as const);
    add(this.#tally, isMisled ? 'alerts behind a proxy' : count);
    const fires: Step = [fromMs, `${alert} fires for ${resource ?? 'the store'}, until ${timeText(untilMs)}`];
    const story = hold
      ? storyOf(app, hold, [fires])
      : [...linesOf([fires]), 'the exporter’s log (--log) may say why'];
    this.#fail(app, `${check} ${alert}${isMisled ? ' behind a proxy' : ''}`, story);
  }

  /** An open page may be that of an earlier loss, so the hold must also have a finding of its own. */
  #judgeLoss(app: Application, hold: Hold): void {
    const account = this.#recording.accounts.get(hold);
    add(this.#tally, 'losses');
    if (account === undefined) {
      add(this.#tally, 'losses unjudged');
      return;
    }
    const span = [Number(hold.end?.atMs), Number(hold.done?.atMs) + PAGE_DUE_MS] as const;
    if (
      account.findings.some(({ pages }) => pages) &&
      this.#fires(app, alertsForLoss('page'), span, 'page')
    ) {
      add(this.#tally, 'losses reported');
      return;
    }
    this.#judgePromise(app, hold);
    const due = dueForLoss(this.#recording, app, hold);
    const hasTicket =
      account.findings.some(({ isLikely }) => isLikely) && this.#fires(app, alertsForLoss('ticket'), span);
    if (hasTicket) add(this.#tally, 'losses with a ticket');
    else add(this.#tally, due.apart === undefined ? 'losses missed' : `losses apart: ${due.apart}`);
    if (due.apart !== undefined || (due.owed === 'page or ticket' && hasTicket)) return;
    const missed: Step = [span[1], `no ${due.owed} has come, although ${due.because}`];
    this.#fail(app, 'missed loss', storyOf(app, hold, [missed], account));
  }

  /** Checks the answer to "Would a loss page?" at the last scrape before a loss that did not. */
  #judgePromise(app: Application, hold: Hold): void {
    const at = Math.ceil(Number(hold.end?.atMs) / SCRAPE_MS) - 1;
    const answers = this.#seriesOf('redis_lock_loss_would_page');
    if (!answers.some(({ labels, values }) => isResourceOf(app, labels.resource) && values[at] === 1)) return;
    add(this.#tally, 'false Yes');
    this.#fail(
      app,
      'false Yes',
      storyOf(app, hold, [[at * SCRAPE_MS, '"Would a loss page?" says "Usually" or "Yes"']]),
    );
  }

  #judgeHang(app: Application, hold: Hold): void {
    const { lengthMs } = this.#recording.world;
    const due = dueForHang(hold);
    const untilMs = due.apart === undefined ? due.owed : (hold.end?.atMs ?? lengthMs);
    add(this.#tally, 'hangs');
    if (this.#fires(app, [HANG_ALERT], [hold.grantedMs + MINUTE, untilMs])) {
      add(this.#tally, 'hangs reported');
      return;
    }
    if (due.apart !== undefined) {
      add(this.#tally, `hangs apart: ${due.apart}`);
      return;
    }
    if (due.owed > lengthMs) {
      add(this.#tally, 'hangs unjudged');
      return;
    }
    add(this.#tally, 'hangs missed');
    this.#fail(
      app,
      'missed hang',
      storyOf(app, hold, [[due.owed, `${HANG_ALERT} has not fired, although ${due.because}`]]),
    );
  }

  #judgeVerdicts(app: Application): void {
    const verdicts = this.#recording.verdicts.get(app) ?? [];
    for (const hold of app.truth.holds) {
      const wrong =
        (isLost(hold) && safeAfterLoss(hold, verdicts)) || (isHang(hold) && safeDuringHang(hold, verdicts));
      if (wrong) add(this.#tally, wrong.isExcused ? 'excused Safe' : 'false "No loss seen"');
      if (wrong && !wrong.isExcused)
        this.#fail(
          app,
          'false "No loss seen"',
          storyOf(app, hold, [[wrong.atMs, 'the verdict is "No loss seen"']]),
        );
    }
    const healthy = healthyVerdicts(app, this.#recording);
    add(this.#tally, 'healthy verdicts', healthy.length);
    add(this.#tally, 'healthy verdicts not Safe', healthy.filter((one) => !isSafe(one)).length);
  }

  #judgeData(name: LookAlike): void {
    const [info] = this.#seriesOf('redis_lock_resource_info').filter(({ labels }) =>
      labels.resource?.includes(LOOK_ALIKES[name].prefix),
    );
    if (info === undefined) return;
    const found: Step = [
      info.values.indexOf(1) * SCRAPE_MS,
      `${info.labels.resource} is a resource of the kind ${info.labels.kind}`,
    ];
    add(this.#tally, 'data taken for locks');
    this.#fail(undefined, `${name} taken for locks`, linesOf([found]));
  }

  #seriesOf(metric: string): Series[] {
    return this.#recording.scrapes.all().filter((one) => one.metric === metric);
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
