/** The OpenAPI document, as a validator and a generator of clients see it. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, jest, test } from '@jest/globals';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import { scope, type } from 'arktype';
import * as v from 'valibot';
import { z } from 'zod';
import { StrictMachine } from '../../../../node/src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { Journal, TOKEN } from '@gaios/test-harness/journal';
import { Wallet } from '@gaios/test-harness/wallet';

jest.setTimeout(120_000);
afterEach(closeAll);

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));

class Odd extends StrictMachine {
  static smId = 3;
  static smName = 'odd-ones';
  state = {};
  'a/b {c}' = this.view(z.object({ default: z.string().meta({ id: 'a/b c' }) }), () => {});
  a_b__c_ = this.view(z.tuple([z.string(), z.map(z.bigint(), z.date())]), () => {});
  argument = this.view(scope({ tree: { children: 'tree[]', at: 'Date' } }).export().tree, () => {});
  valibot = this.view(toStandardJsonSchema(v.object({ at: v.date() })), () => {});
  since = this.feed(z.date(), () => true);
  morph = this.view(type('string.numeric.parse'), () => {});
}

const serve = async () => {
  const stateMachines = () => [new Journal(), new Wallet(), new Odd()];
  const clients = { address: '127.0.0.1:0', path: '/api', token: TOKEN };
  const node = await runAlone({ groupCount: 2, stateMachines, clients });
  const url = node.clientUrl.replace('ws', 'http');
  const response = await fetch(`${url}/openapi.json`, { headers: { authorization: `Bearer ${TOKEN}` } });
  return { url, text: await response.text() };
};

/** Within the package, so that its dependencies are found. */
const newFolder = () => {
  mkdirSync(path('../../node_modules/.cache'), { recursive: true });
  const folder = mkdtempSync(path('../../node_modules/.cache/openapi-'));
  closesLater(() => rmSync(folder, { recursive: true }));
  return folder;
};

const runIn = (cwd, program, ...args) => {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8' });
  expect({ status, output: status === 0 ? '' : stdout + stderr }).toEqual({ status: 0, output: '' });
  return stdout;
};

test('it needs a token, is valid, and shows only what clients can call', async () => {
  const { url, text } = await serve();
  expect((await fetch(`${url}/openapi.json`)).status).toBe(401);
  expect((await fetch(`${url}/machines`)).status).toBe(401);
  expect(text).not.toContain('secret');
  const { paths, servers } = JSON.parse(text);
  expect(servers).toEqual([{ url: '/api' }]);
  expect(paths['/machines/1/append'].post.operationId).toBe('machine1_append');
  expect(paths['/machines/wallet/book'].post.requestBody.required).toBe(true);
  expect(paths['/machines/wallet/count'].post.requestBody.required).toBe(false);
  expect(paths['/machines/odd-ones/since'].get.parameters[0]).toMatchObject({
    name: 'argument',
    required: true,
  });
  expect(Object.keys(paths).filter((each) => each.endsWith('/watch'))).toEqual([
    '/machines/1/watch',
    '/machines/wallet/watch',
  ]);
  const folder = newFolder();
  writeFileSync(join(folder, 'openapi.json'), text);
  const script =
    "import('@readme/openapi-parser').then(async (m) => console.log(JSON.stringify(await m.validate('openapi.json'))))";
  expect(JSON.parse(runIn(folder, process.execPath, '-e', script))).toMatchObject({
    valid: true,
    warnings: [],
  });
});

const PROGRAM = `
import createClient from 'openapi-fetch';
import type { paths } from './api.js';

export const use = async (baseUrl: string, token: string): Promise<unknown[]> => {
  const client = createClient<paths>({ baseUrl, headers: { authorization: 'Bearer ' + token } });
  const params = { query: { key: 'ann' } };
  const once = { ...params, header: { 'Idempotency-Key': 'order-1' } };
  const due = { $date: '2030-01-31T12:00:00.000Z' };
  const mistakes = () => [
    // @ts-expect-error -- not a number
    client.POST('/machines/wallet/book', { params, body: { cents: '5' } }),
    // @ts-expect-error -- no key
    client.POST('/machines/wallet/book', { body: { cents: 5 } }),
    // @ts-expect-error -- not a folder
    client.POST('/machines/wallet/count', { params, body: { name: '', folders: [{ name: 1, folders: [] }] } }),
    // @ts-expect-error -- internal
    client.POST('/machines/wallet/secretCredit', { params, body: 5 }),
  ];
  const answers = [
    await client.POST('/machines/wallet/book', { params: once, body: { cents: 5, due } }),
    await client.POST('/machines/wallet/book', { params: once, body: { cents: 5, due } }),
    await client.POST('/machines/wallet/book', { params, body: { cents: -9, due } }),
    await client.GET('/machines/wallet/balance', { params }),
    await client.POST('/machines/wallet/count', { params, body: { name: '', folders: [{ name: '', folders: [] }] } }),
    await client.POST('/machines/1/append', { params: { query: { groupIdx: 1 } }, body: 'text' }),
    await client.POST('/machines/odd-ones/a%2Fb%20%7Bc%7D', { body: { default: '' } }),
    await client.POST('/machines/odd-ones/a_b__c_', { body: ['', { $map: [[{ $bigint: '1' }, due]] }] }),
    await client.POST('/machines/odd-ones/argument', { body: { at: due, children: [{ at: due, children: [] }] } }),
    await client.POST('/machines/odd-ones/valibot', { body: { at: due } }),
  ];
  const query = { argument: JSON.stringify(due) };
  const feed = await client.GET('/machines/odd-ones/since', { params: { query }, parseAs: 'stream' });
  await feed.data?.cancel();
  return [feed.response.headers.get('content-type'), ...answers.map(({ data, error }) => data ?? error)];
};
`;

test('a client that is generated from it is typed, and works', async () => {
  const { url, text } = await serve();
  const folder = newFolder();
  writeFileSync(join(folder, 'openapi.json'), text);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'program.ts'), PROGRAM);
  runIn(folder, path('../../node_modules/.bin/openapi-typescript'), 'openapi.json', '-o', 'api.ts');
  const setup = ['--ignoreConfig', '--strict', '--skipLibCheck', '--module', 'nodenext'];
  runIn(folder, path('../../../../../node_modules/.bin/tsc'), ...setup, 'program.ts');
  const { use } = await import(join(folder, 'program.js'));
  expect(await use(url, TOKEN)).toEqual([
    'text/event-stream',
    { result: 5 },
    { result: 5 },
    { rejection: { code: 'NOT_ENOUGH', details: { due: { $date: '2030-01-31T12:00:00.000Z' } } } },
    { result: 5 },
    { result: 1 },
    { result: 1 },
    {},
    {},
    {},
    {},
  ]);
});
