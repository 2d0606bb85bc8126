/** The name in CLIENT LIST of a lock connection that the user has not named. */
export const DEFAULT_CONNECTION_NAME = 'redis-lock';

/** A process, as its emitter names it. */
export interface Sender {
  readonly app: string;
  readonly instance: string;
}

const SENDER_NAME = new RegExp(`^${DEFAULT_CONNECTION_NAME}:([^:]+):(.+)$`);

/** `redis-lock:APP:INSTANCE`. Redis takes only printable ASCII without spaces, so other characters become `_`. */
export function connectionNameOf({ app, instance }: Sender): string {
  return `${DEFAULT_CONNECTION_NAME}:${app.replaceAll(':', '_')}:${instance}`.replace(/[^!-~]/gu, '_');
}

/** The sender in a name of {@link connectionNameOf}; undefined for any other name. */
export function senderOf(connectionName = ''): Sender | undefined {
  const [, app, instance] = SENDER_NAME.exec(connectionName) ?? [];
  return app && instance ? { app, instance } : undefined;
}
