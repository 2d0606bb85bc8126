import { expect, it } from 'vitest';
import { createLockClassifier } from '../../../../exporter/libraries/selection.js';

const classify = createLockClassifier({
  keyPrefixes: ['lock:'],
  keyPatterns: [],
  locksOf: ['laravel'],
  resourceRules: [],
  resources: [],
});
const resourceOf = (name: string) => classify(Buffer.from(`shop_cache:${name}`));
const MD5 = 'fa9b2c3d4e5f60718293a4b5c6d7e8f9';
const UUID = 'ef8fad5b-d9cb-469f-a165-70867728950e';

it.each([':7', '7', '12345', `:${UUID}`, UUID, MD5, '01ARZ3NDEKTSV4RRFFQ69G5FAV', '7:eu'])(
  'the id suffix "%s" of a Laravel job lock is left out of the resource name',
  (id) => {
    for (const prefix of ['laravel_unique_job', 'laravel-queue-overlap'])
      expect(resourceOf(`${prefix}:App\\Jobs\\SendInvoice${id}`)).toBe(
        resourceOf(`${prefix}:App\\Jobs\\SendInvoice:`),
      );
  },
);

it.each([
  [`laravel_unique_job:${MD5}:7`, /^laravel$/],
  [`laravel-queue-overlap:${UUID}`, /^laravel$/],
  ['laravel-queue-overlap:user_15', /^user$/],
  ['laravel_unique_job:App\\V2\\CopyToS3:7', /^App.+V2.+CopyToS3$/],
  ['laravel_unique_job:App\\Jobs\\Send2faCode:7', /Send2faCode$/],
])('derives the resource name of the Laravel lock %s without its ids', (key, resource) => {
  expect(resourceOf(key)).toMatch(resource);
});
