import type { VariableModel } from '@grafana/schema';

/** Text that replaces each variable, by name. */
export type Replacements = ReadonlyMap<string, string>;

/** The chosen values of the variables, once for queries and once for people. */
export interface Choice {
  readonly inQueries: Replacements;
  readonly inTitles: Replacements;
}

/** Answers the queries of variables. */
export interface Answers {
  /** The values of a label among the series of a selector. */
  labelValues(selector: string, label: string): Promise<readonly string[]>;
  /** The labels of each series in the result of a query. */
  queryResult(expr: string): Promise<readonly Readonly<Record<string, string>>[]>;
}

const ALL = '$__all';
const REFERENCE = /\$(\w+)|\$\{(\w+)(?::\w+)?\}/g;

/** Replaces `$name`, `${name}` and `${name:format}`. Unknown names stay, as in Grafana. */
export function interpolate(text: string, replacements: Replacements): string {
  return text.replace(REFERENCE, (reference, name, nameInBraces) => {
    return replacements.get(name ?? nameInBraces) ?? reference;
  });
}

/** Chooses a value for each variable: the given one, else the dashboard's own, else the first that there is. */
export async function chooseValues(
  variables: readonly VariableModel[],
  given: Readonly<Record<string, readonly string[]>>,
  answers: Answers,
): Promise<Choice> {
  const inQueries = new Map<string, string>();
  const inTitles = new Map<string, string>();
  for (const variable of variables) {
    // The values of a variable may depend on the variables before it.
    const values = given[variable.name] ?? (await defaultValues(variable, inQueries, answers));
    const isAll = values.includes(ALL);
    inTitles.set(variable.name, isAll ? 'All' : values.join(' + '));
    // Without a text of its own, All stands for the list of all values.
    const listed = isAll && !variable.allValue ? await offered(variable, inQueries, answers) : values;
    inQueries.set(variable.name, (isAll && variable.allValue) || inQuery(variable, listed));
  }
  return { inQueries, inTitles };
}

async function defaultValues(
  variable: VariableModel,
  replacements: Replacements,
  answers: Answers,
): Promise<readonly string[]> {
  const current = [variable.current?.value ?? []].flat().map(String);
  if (current.some((value) => value !== '') || variable.type !== 'query') return current;
  return (await offered(variable, replacements, answers)).slice(0, 1);
}

async function offered(
  { name, query, regex = '' }: VariableModel,
  replacements: Replacements,
  answers: Answers,
): Promise<readonly string[]> {
  const text = interpolate(typeof query === 'object' ? String(query.query) : String(query), replacements);
  const [, selector, label] = /^label_values\((.+),\s*(\w+)\)$/.exec(text) ?? [];
  if (selector && label) return answers.labelValues(selector, label);
  const [, expr] = /^query_result\((.+)\)$/.exec(text) ?? [];
  if (!expr) throw new Error(`variable ${name}: "${text}" is not supported`);
  // Grafana writes each series as text, and takes the first group of the variable's expression.
  const pattern = new RegExp(regex.slice(1, -1));
  return (await answers.queryResult(expr)).flatMap((labels) => {
    const pairs = Object.entries(labels).map(([key, value]) => `${key}="${value}"`);
    return pattern.exec(`{${pairs.join()}}`)?.[1] ?? [];
  });
}

/** Grafana's data source escapes the values of variables that can have several, for use in a regular expression. */
function inQuery({ multi, includeAll }: VariableModel, values: readonly string[]): string {
  if (!multi && !includeAll) return values.join().replace(/[\\"]/g, '\\$&');
  const escaped = values.map(escapeRegex);
  return escaped.length === 1 ? escaped.join() : `(${escaped.join('|')})`;
}

/** Escapes twice: for the regular expression, and for the string in PromQL that contains it. */
function escapeRegex(value: string): string {
  return value.replace(/\\/g, '\\\\\\\\').replace(/[$^*{}[\]+?.()|]/g, '\\\\$&');
}
