import { contractJsonSchemas } from '../../contract/index.js';
import { clientOptionsPage } from './client-options-page.js';
import { errorsPage } from './errors-page.js';
import { eventsPage } from './events-page.js';
import { httpPage } from './http-page.js';
import { librariesPage } from './libraries-page.js';
import { lossSchema } from './loss-schema.js';
import { metricsPage } from './metrics-page.js';
import { optionsPage } from './options-page.js';
import { releasePage } from './release-page.js';
import { rightsPage } from './rights-page.js';
import { writtenPages } from './written-pages.js';

/** Every file of the reference: its path below `docs/reference/`, and its text. */
export function referencePages(): Map<string, string> {
  const schemas = Object.entries({ ...contractJsonSchemas(), loss: lossSchema() });
  return new Map([
    ['metrics.md', metricsPage()],
    ['events.md', eventsPage()],
    ['options.md', optionsPage()],
    ['client-options.md', clientOptionsPage()],
    ['errors.md', errorsPage()],
    ['http-api.md', httpPage()],
    ['libraries.md', librariesPage()],
    ['release.md', releasePage()],
    ['redis-rights.md', rightsPage()],
    ...writtenPages(),
    ...schemas.map(
      ([name, schema]) => [`schema/${name}.json`, `${JSON.stringify(schema, null, 2)}\n`] as const,
    ),
  ]);
}
