import { createHttpEmitter, type HttpEmitter } from '../../client/index.js';

/**
 * An HTTP emitter that ends at its client's `close()`, as it would with the process. A client that still has leases only
 * flushes there, and would go on reporting to the port of a stopped exporter.
 */
export function endingEmitter(options: Parameters<typeof createHttpEmitter>[0]): HttpEmitter {
  const emitter = createHttpEmitter(options);
  return {
    ...emitter,
    open(source) {
      const channel = emitter.open(source);
      const flush = channel.flush?.bind(channel);
      // Only a flush for a caller has options.
      channel.flush = async (timeoutMs, how) => (how ? flush?.(timeoutMs, how) : channel.close(timeoutMs));
      return channel;
    },
  };
}
