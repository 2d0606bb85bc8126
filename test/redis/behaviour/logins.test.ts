import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashSync } from 'bcryptjs';
import { expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../../support/exporter-process.js';
import { httpGet, httpPost } from '../../support/http.js';
import { makeTempDir } from '../../support/temp-dir.js';

it('with basic auth users configured, both listeners require a login, except on the health route', async () => {
  const folder = makeTempDir('web');
  onTestFinished(folder.remove);
  const file = join(folder.path, 'web.yml');
  writeFileSync(file, `basic_auth_users:\n  ann: ${hashSync('secret', 4)}\n`);
  const exporter = await startExporterProcess(['--sample-mode', 'off', '--web.config.file', file]);
  onTestFinished(async () => void (await exporter.process.kill()));
  const { metricsUrl, localUrl } = exporter;

  const statuses = async (login?: string) => {
    const options = login === undefined ? {} : { headers: { authorization: `Basic ${btoa(login)}` } };
    return {
      health: (await httpGet(`${metricsUrl}/-/healthy`, options)).status,
      metrics: (await httpGet(`${metricsUrl}/metrics`, options)).status,
      page: (await httpGet(`${localUrl}/`, options)).status,
      api: (await httpGet(`${localUrl}/api/v1/findings`, options)).status,
      emptyBatch: (await httpPost(`${localUrl}/v1/events`, {}, options)).status,
    };
  };
  const refused = { health: 200, metrics: 401, page: 401, api: 401, emptyBatch: 401 };
  expect(await statuses()).toEqual(refused);
  expect(await statuses('ann:secret')).toEqual({
    health: 200,
    metrics: 200,
    page: 200,
    api: 200,
    emptyBatch: 400,
  });
  expect(await statuses('ann:wrong')).toEqual(refused);
});
