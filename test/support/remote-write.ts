// Prometheus's remote write, version 1. Unlike a backfill it can mark a series as stale, and add to a running server.

/** A series with its samples in the order of time. `stale` ends it, as a scrape without it does. */
export interface WrittenSeries {
  /** With `__name__`. */
  readonly labels: Readonly<Record<string, string>>;
  readonly samples: readonly (readonly [atMs: number, value: number | 'stale'])[];
}

/** The NaN that Prometheus reserves for this purpose. */
const STALE_BITS = 0x7ff0000000000002n;
const TAG = { sample: 0x12, value: 0x09, timestamp: 0x10 };
const MAX_SAMPLE_BYTES = 22;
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
  return field(1, [...pairs, encodeSamples(samples)]);
}

/** All in one buffer, because a history has millions. */
function encodeSamples(samples: WrittenSeries['samples']): Buffer {
  const bytes = Buffer.alloc(samples.length * MAX_SAMPLE_BYTES);
  let end = 0;
  for (const [atMs, value] of samples) {
    const start = end;
    bytes[start] = TAG.sample;
    bytes[start + 2] = TAG.value;
    end =
      value === 'stale'
        ? bytes.writeBigUInt64LE(STALE_BITS, start + 3)
        : bytes.writeDoubleLE(value, start + 3);
    end = bytes.writeUInt8(TAG.timestamp, end);
    for (const byte of varint(atMs)) end = bytes.writeUInt8(byte, end);
    bytes[start + 1] = end - start - 2;
  }
  return bytes.subarray(0, end);
}

/** A length-delimited field of Protocol Buffers. */
function field(number: number, parts: readonly Buffer[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return Buffer.concat([Buffer.from([(number << 3) | 2, ...varint(length)]), ...parts]);
}

function varint(value: number): number[] {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push(128 + (rest % 128));
  bytes.push(rest);
  return bytes;
}

/** One literal, without compression. */
function asSnappy(bytes: Buffer): Buffer<ArrayBuffer> {
  const length = Buffer.alloc(4);
  length.writeUInt32LE(bytes.length - 1);
  return Buffer.concat([Buffer.from([...varint(bytes.length), LONG_LITERAL]), length, bytes]);
}
