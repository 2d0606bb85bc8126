// Prometheus's remote write, version 1. Unlike a backfill it can mark a series as stale, and add to a running server.

/** A series with its samples in the order of time. `stale` ends it, as a scrape without it does. */
export interface WrittenSeries {
  /** With `__name__`. */
  readonly labels: Readonly<Record<string, string>>;
  readonly samples: readonly (readonly [atMs: number, value: number | 'stale'])[];
}

/** The NaN that Prometheus reserves for this purpose. */
const STALE_BITS = 0x7ff0000000000002n;
const TAG = { value: 0x09, timestamp: 0x10 };
/** Snappy's tag of a literal whose length follows in four bytes. */
const LONG_LITERAL = 63 << 2;

/** Needs `--web.enable-remote-write-receiver`. Prometheus refuses samples an hour older than its newest. */
export async function remoteWrite(url: string, series: readonly WrittenSeries[]): Promise<void> {
  if (series.length === 0) return;
  const response = await fetch(`${url}/api/v1/write`, {
    method: 'POST',
    headers: { 'content-type': 'application/x-protobuf', 'content-encoding': 'snappy' },
    body: asSnappy(Buffer.concat(series.map(encodeSeries))),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`prometheus refused the samples: ${text}`);
}

function encodeSeries({ labels, samples }: WrittenSeries): Buffer {
  const pairs = Object.entries(labels)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => field(1, [field(1, [Buffer.from(name)]), field(2, [Buffer.from(value)])]));
  return field(1, [...pairs, ...samples.map(encodeSample)]);
}

function encodeSample([atMs, value]: WrittenSeries['samples'][number]): Buffer {
  const bytes = Buffer.from([TAG.value, ...new Array(8).fill(0), TAG.timestamp, ...varint(atMs)]);
  if (value === 'stale') bytes.writeBigUInt64LE(STALE_BITS, 1);
  else bytes.writeDoubleLE(value, 1);
  return field(2, [bytes]);
}

/** A length-delimited field of Protocol Buffers. */
function field(number: number, parts: readonly Buffer[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return Buffer.concat([Buffer.from([(number << 3) | 2, ...varint(length)]), ...parts]);
}

function varint(value: number): number[] {
  return value < 128 ? [value] : [128 + (value % 128), ...varint(Math.floor(value / 128))];
}

/** One literal, without compression. */
function asSnappy(bytes: Buffer): Buffer<ArrayBuffer> {
  const length = Buffer.alloc(4);
  length.writeUInt32LE(bytes.length - 1);
  return Buffer.concat([Buffer.from([...varint(bytes.length), LONG_LITERAL]), length, bytes]);
}
