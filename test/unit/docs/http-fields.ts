import { readFileSync } from 'node:fs';
import type { ApiTypes } from '../../../docs/generator/api-types.js';

interface Definition {
  readonly properties?: Readonly<Record<string, unknown>>;
  readonly anyOf?: readonly Definition[];
}

const FILE = new URL('../../../docs/reference/schema/api.json', import.meta.url);
const { $defs } = JSON.parse(readFileSync(FILE, 'utf8')) as { $defs: Record<keyof ApiTypes, Definition> };

/** The fields of a definition in the API's schema, in all its variants. */
export function documentedFields(name: keyof ApiTypes): Record<string, unknown> {
  const variants = $defs[name].anyOf ?? [$defs[name]];
  return Object.fromEntries(variants.flatMap(({ properties = {} }) => Object.entries(properties)));
}
