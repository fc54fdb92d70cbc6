/** Text from outside, such as the reason for a stall, cannot control the terminal or forge a line. */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { StateMachine, type Node } from 'gaios';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { AdminClient } from '../src/admin/client.ts';
import { gaios } from '@gaios/test-harness/command';

const RAW = 'bad\u001b[2J\r\nforged\u009b\u202e';
const SHOWN = String.raw`bad\u001b[2J\r\nforged\u009b\u202e`;
afterEach(closeAll);

class Broken extends StateMachine {
  readonly smId = 1;
  execute(): never {
    throw new Error('no');
  }
}

const stalledNode = async (): Promise<Node> => {
  const tuning = { executeRetryMinMs: 1, closeDrainMs: 0 };
  const node = await runAlone({ stateMachines: () => [new Broken()], tuning });
  const stalled = new Promise<void>((resolve) =>
    node.on('stalled', ({ attempt }) => attempt > 1 && resolve()),
  );
  node.propose(0, Uint8Array.of(1), 1).catch(() => {});
  await stalled;
  return node;
};

/** An admin port that gives the same answer to all requests, except that for a challenge. */
const answering = async (status: number, body: string, headers = {}): Promise<string> => {
  const server = createServer(({ url }, response) =>
    url === '/challenge' ? response.end('{"challenge":"c"}') : response.writeHead(status, headers).end(body),
  );
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  closesLater(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
};

test.each(['status', 'ready'])(
  '%s shows the reason for a stall as text; its JSON keeps it',
  async (command) => {
    // A node hides what its machine has thrown, so the test puts the text into the node's answer.
    const answer = await fetch(`http://${(await stalledNode()).adminAddress}/${command}`);
    const text = (await answer.text()).replaceAll("see the node's log", JSON.stringify(RAW).slice(1, -1));
    const args = [command, '--admin', await answering(answer.status, text)];
    expect((await gaios(args)).out).toContain(SHOWN);
    const { out } = await gaios([...args, '--json']);
    expect(out).toContain(SHOWN);
    expect(JSON.stringify(JSON.parse(out))).toContain(JSON.stringify(RAW).slice(1, -1));
  },
);

test.each([[{ code: 'GROUP_STALLED', message: RAW }], [{ message: RAW }], [RAW]])(
  'a refusal is one line: %#',
  async (error) => {
    const { err } = await gaios([
      'member',
      'list',
      '--admin',
      await answering(503, JSON.stringify({ error })),
    ]);
    expect(err).toContain(SHOWN);
    expect(err.trimEnd()).not.toContain('\n');
  },
);

test('a separator of lines in a text does not end a line of an answer', async () => {
  const text = 'ж\u2028语\u2029'.repeat(20_000);
  const lines = [{ progress: text }, { done: { text } }].map((line) => `${JSON.stringify(line)}\n`);
  const admin = await answering(200, lines.join(''), { 'content-type': 'application/x-ndjson' });
  const credentials = { secrets: [new Uint8Array(32)] };
  const steps: unknown[] = [];
  const options = {
    signal: new AbortController().signal,
    timeoutMs: 30_000,
    onProgress: steps.push.bind(steps),
  };
  expect(await new AdminClient(admin, credentials).post('/checkpoint/create', {}, options)).toEqual({ text });
  expect(steps).toEqual([text]);
});

test('an argument that is quoted in a message has no control characters', async () => {
  expect((await gaios(['\u001b[2J'])).err).toContain(String.raw`\u001b[2J`);
});

test('an answer that is nested without bound is refused', async () => {
  const admin = await answering(400, `{"error":{"facts":{"a":${'['.repeat(10_000)}${']'.repeat(10_000)}}}}`);
  expect(await gaios(['member', 'list', '--admin', admin])).toMatchObject({
    code: 1,
    err: expect.stringContaining('not in JSON'),
  });
});
