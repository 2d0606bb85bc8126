/** The name in CLIENT LIST of a lock connection that the user has not named. */
export const DEFAULT_CONNECTION_NAME = 'redis-lock';

/** Identifies a client process by the `app` and `instance` options of its event emitter. */
export interface Sender {
  readonly app: string;
  readonly instance: string;
}

const SENDER_NAME = new RegExp(`^${DEFAULT_CONNECTION_NAME}:([^:]+):(.+)$`);

/** `redis-lock:APP:INSTANCE`. Redis takes only printable ASCII without spaces, so other characters become `_`. */
export function connectionNameOf({ app, instance }: Sender): string {
  return `${DEFAULT_CONNECTION_NAME}:${app.replaceAll(':', '_')}:${instance}`.replace(/[^!-~]/gu, '_');
}

/** Parses a connection name that {@link connectionNameOf} built. Returns undefined for any other name. */
export function senderOf(connectionName = ''): Sender | undefined {
  const [, app, instance] = SENDER_NAME.exec(connectionName) ?? [];
  return app && instance ? { app, instance } : undefined;
}
