import { describe, expect, it } from 'vitest';
import {
  parseIngestAddress,
  parseIngestAddresses,
} from '../../../../../client/emitter/http/ingest-address.js';

describe('parseIngestAddress', () => {
  it('defaults to the exporter’s default address, http://127.0.0.1:9723', () => {
    expect(parseIngestAddress(undefined, undefined)).toEqual({
      text: 'http://127.0.0.1:9723',
      secure: false,
      path: '/v1/events',
      target: { hostname: '127.0.0.1', port: 9723 },
    });
  });

  it.each([
    ['http://localhost:9723', 'localhost', 9723],
    ['localhost:9723', 'localhost', 9723],
    ['http://[::1]:9723', '::1', 9723],
    ['[::1]:9723', '::1', 9723],
    ['http://exporter', 'exporter', undefined],
  ])('extracts the host and port from %s', (url, hostname, port) => {
    expect(parseIngestAddress(url, undefined).target).toEqual({ hostname, port });
  });

  it('prefixes /v1/events with the path of the URL', () => {
    expect(parseIngestAddress('https://gate.example/locks/', undefined)).toMatchObject({
      secure: true,
      path: '/locks/v1/events',
      text: 'https://gate.example/locks',
    });
  });

  it('treats a unix: URL and socketPath as the same address', () => {
    const address = parseIngestAddress('unix:/run/x.sock', undefined);
    expect(address).toMatchObject({ text: 'unix:/run/x.sock', target: { socketPath: '/run/x.sock' } });
    expect(parseIngestAddress(undefined, '/run/x.sock')).toEqual(address);
  });

  it.each([
    ['ftp://exporter', undefined],
    ['', undefined],
    ['http://', undefined],
    ['unix:relative.sock', undefined],
    [undefined, 'relative.sock'],
    ['http://exporter', '/run/x.sock'],
    ['http://user:hunter2@exporter', undefined],
    ['http://exporter?token=hunter2', undefined],
    ['http://exporter#hunter2', undefined],
  ])('rejects url %j with socketPath %j, and shows no secret in the error', (url, socketPath) => {
    expect(() => parseIngestAddress(url, socketPath)).toThrow(
      /^The address of the exporter cannot be used: /,
    );
    expect(() => parseIngestAddress(url, socketPath)).not.toThrow(/hunter2/);
  });
});

describe('parseIngestAddresses', () => {
  it.each([
    [undefined, ['http://127.0.0.1:9723']],
    [['a:1'], ['http://a:1']],
    [
      ['b:1', 'https://a:2'],
      ['http://b:1', 'https://a:2'],
    ],
    ['http://a:1,http://b:2', ['http://a:1', 'http://b:2']],
    [' a:1 , b:2\n', ['http://a:1', 'http://b:2']],
    ['http://a/,b', ['http://a', 'http://b']],
    [['a:1,b:2'], ['http://a:1', 'http://b:2']],
    ['https://gate/0, https://gate/1,b:2', ['https://gate/0', 'https://gate/1', 'http://b:2']],
    ['unix:/run/a.sock,unix:/run/b.sock', ['unix:/run/a.sock', 'unix:/run/b.sock']],
    ['unix:/run/a,b.sock', ['unix:/run/a,b.sock']],
    ['https://gate/a,b', ['https://gate/a,b']],
  ])('parses the url option %j into the exporter addresses %j', (url, texts) => {
    expect(parseIngestAddresses(url, undefined).map(({ text }) => text)).toEqual(texts);
  });

  it.each([
    [[], 'url is an empty list'],
    ['a:1,,b:2', 'entry 2 of url is empty'],
    ['a:1,b:2,', 'entry 3 of url is empty'],
    [['a:1', undefined as unknown as string], 'entry 2 of url is not a string'],
    ['a:1,b:2,http://A:1/', 'entries 1 and 3 of url are the same address'],
    ['a:1,ftp://b', 'entry 2 of url must be http://host:port'],
    ['a:1,http://user:hunter2@b', 'entry 2 of url must hold no user, password'],
  ])('refuses %j and names the cause', (url, cause) => {
    expect(() => parseIngestAddresses(url, undefined)).toThrow(cause);
    expect(() => parseIngestAddresses(url, undefined)).not.toThrow(/hunter2/);
  });

  it('refuses a list together with socketPath', () => {
    expect(() => parseIngestAddresses(['a:1', 'b:2'], '/run/x.sock')).toThrow('exclude each other');
  });
});
