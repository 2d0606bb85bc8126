import type { IncomingMessage } from 'node:http';
import type { RefusedBatch } from '../model/missing-events.js';

/** The envelope of our client comes first, and fits into this many bytes. */
const PEEK_BYTES = 1024;
const APP = /"app":\s?"([\w.@/-]{1,64})"/;
const STORE = /"store":\s?"([\w.-]{1,64})"/;

/**
 * Finds out who posted a batch that is being refused. The sender may have no token, so its body is never buffered or
 * parsed: only short, plain names are taken from the first bytes. Calls back once, at the latest when the request closes.
 */
export function identifySender(
  request: IncomingMessage,
  onSender: (sender: Omit<RefusedBatch, 'id'>) => void,
): void {
  const address = request.socket.remoteAddress;
  const finish = (chunk?: Buffer) => {
    request.off('data', finish).off('close', finish);
    const start = chunk?.toString('latin1', 0, PEEK_BYTES) ?? '';
    onSender({ address, app: APP.exec(start)?.[1], store: STORE.exec(start)?.[1] });
  };
  if (request.readableDidRead || request.destroyed) finish();
  else request.on('data', finish).on('close', finish);
}
