import { isAlias, isMap, isScalar } from 'yaml';
import { InvalidValue, type ValueType } from '../values/value-type.js';

/** Null for an empty value, undefined for a list, a map or an alias. */
export function scalarValue(node: unknown): unknown {
  return isScalar(node) ? node.value : node === null ? null : undefined;
}

/** The text of a scalar as it is written, so that `007` keeps its zeros. @throws InvalidValue */
export function scalarText(node: unknown, { range }: ValueType<unknown>): string {
  if (isAlias(node))
    throw new InvalidValue('begins with *, which means an alias in YAML: put the value in quotes');
  if (isMap(node))
    throw new InvalidValue(
      'has a map where a text belongs; a text that ends in a colon needs quotes: "lock:"',
    );
  if (scalarValue(node) === null) throw new InvalidValue('has no value; give one or drop the line');
  if (!isScalar(node)) throw new InvalidValue(`must be one value: ${range}`);
  return typeof node.value === 'string' ? node.value : (node.source ?? String(node.value));
}
