import { type Lint, withAlert } from './lint.js';

/**
 * Checks the labels and annotations that every alert must have. Values stand only in annotations, and a `summary` is a
 * template only if it names a service.
 */
export const texts: Lint = {
  name: 'texts',
  check: ({ alerts }) =>
    alerts.flatMap(({ alert, labels, annotations }) => {
      const { summary = '', description = '', runbook_url = '', dashboard_url = '' } = annotations;
      const perResource = annotations.command?.includes('--resource');
      return [
        ...(/^RedisLock[A-Z]/.test(alert) ? [] : ['name without RedisLock']),
        ...(['critical', 'warning', 'info'].includes(labels.severity ?? '') ? [] : ['severity']),
        // A page about a resource gets the label from its owner.
        ...(['true', 'false'].includes(labels.page ?? '') || labels.severity === 'critical' ? [] : ['page']),
        ...(Object.values(labels).some((value) => value.includes('{{')) ? ['a template in a label'] : []),
        ...(summary !== '' && summary.includes('{{') === summary.includes('holder_service')
          ? []
          : ['summary']),
        ...(/\$labels\.(store|job) \}\}| --store=/.test(description)
          ? []
          : ['description without its store or job']),
        // RedisLockMassLost counts five resources at least.
        ...(/"%\.0f" \}\} (?!resources)\w/.test(description)
          ? ['a count before its noun, as in "about 1 holds"']
          : []),
        ...(/about \{\{ \$value \| printf|another library|foreign/i.test(summary + description)
          ? ['words that puzzle a reader']
          : []),
        // One loss has one runbook, whichever alert is first.
        ...(runbook_url.endsWith(`/${alert.replace('Overrun', 'Lost')}.md`) ? [] : ['runbook_url']),
        ...(perResource && !dashboard_url.includes('var-resource=')
          ? ['dashboard_url without resource']
          : []),
        ...(/\/d\/redis-lock-[a-z]+\?/.test(dashboard_url) ? [] : ['dashboard_url']),
      ].map((fault) => `${alert}: ${fault}`);
    }),
  broken: (pack) =>
    withAlert(pack, 'RedisLockLost', { labels: { severity: 'critical', value: '{{ $value }}' } }),
};
