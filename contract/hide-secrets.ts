/** Matches the arguments that Redis quotes in an "unknown command" error, which may include a password. */
const ARGUMENTS = /,? with args beginning with:.*$/gm;
const URL_PASSWORD = /([a-z][a-z0-9+.-]*:\/\/[^\s:/@]*):[^\s/]*@/gi;
const PASSWORD_PARAMETER = /([?&](?:\w*password|auth(?:\[\w*\])?)=)[^\s&]+/gi;

/** The text of an error without passwords in URLs and without arguments of Redis commands. */
export function withoutSecrets(text: string): string {
  return text.replace(ARGUMENTS, '').replace(URL_PASSWORD, '$1:***@').replace(PASSWORD_PARAMETER, '$1***');
}

/**
 * Removes secrets from an error and all nested errors, in place, so that the error is safe to log. ioredis attaches the
 * refused command with all its arguments, such as the password of AUTH or HELLO or a lock's token. The command's name is
 * kept. Never throws.
 */
export function hideSecrets(error: unknown): void {
  hideIn(error, new Set());
}

function hideIn(value: unknown, seen: Set<unknown>): void {
  // No `instanceof`, because test runners such as Jest have their own Error class.
  if (typeof value !== 'object' || value === null || seen.has(value)) return;
  seen.add(value);
  if (Array.isArray(value)) {
    for (const one of value) hideIn(one, seen);
    return;
  }
  if (!('message' in value)) return;
  for (const name of Reflect.ownKeys(value)) {
    const part: unknown = Reflect.get(value, name);
    if (typeof part === 'string') replace(value, name, part);
    else if (name === 'command') Reflect.set(value, name, { name: nameOf(part), args: [] });
    else hideIn(part, seen);
  }
}

function replace(error: object, name: string | symbol, text: string): void {
  const clean = withoutSecrets(text);
  if (clean !== text) Reflect.set(error, name, clean);
}

function nameOf(command: unknown): unknown {
  return typeof command === 'object' && command !== null && 'name' in command ? command.name : undefined;
}
