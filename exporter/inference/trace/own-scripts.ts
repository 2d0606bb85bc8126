// Recognises the exporter's sampling scripts in the stream, where they print two or more lines for each lock.
// They are known by their text and not by their connection, whose address applications share behind a proxy or a unix socket.
import { nameScript } from '../../../lua/connection.js';
import { TEXTS } from '../../../lua/texts.js';

/** These only read. The script of the `release` command is not among them, because it ends a hold. */
const SCRIPTS = [TEXTS['exporter/step'], TEXTS['exporter/query']].map((text) =>
  nameScript(TEXTS['exporter/readings'] + text),
);

/** The first words of each call, one character for each byte. */
export const OWN_CALLS = SCRIPTS.flatMap(({ sha, source }) => [
  ['EVALSHA', sha, '0'],
  ['EVAL', Buffer.from(source).toString('latin1'), '0'],
]);

/** A line that one of the scripts may have printed. */
export const OWN_READ =
  /^\+?[\d.]+ \[\d+ lua\] "(?:PTTL|GETRANGE|TYPE|TIME|[HS]?SCAN|ZRANGE|MEMORY|HLEN|[SZ]CARD|HPTTL)"/;
