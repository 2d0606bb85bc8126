import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { TestContext } from 'vitest';

/** Starts a server that stands in for Slack, PagerDuty or Telegram, and ends with the test. */
export async function startChatMock<Message>({ onTestFinished }: Pick<TestContext, 'onTestFinished'>) {
  const messages: Message[] = [];
  const server = createServer(async (request, response) => {
    messages.push({ path: request.url, ...((await json(request)) as Message) });
    const isTelegram = request.url?.endsWith('/sendMessage');
    response.setHeader('connection', 'close').end(isTelegram ? '{"ok":true,"result":{"chat":{}}}' : 'ok');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(async () => void (await once(server.close(), 'close')));
  return { messages, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}
