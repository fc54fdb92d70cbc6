/** Whatever an authorized client sends to the admin port of its node, it gets JSON back, and the node goes on. */

import { afterEach, expect, test } from '@jest/globals';
import { SeededRandom } from '@gaios/testkit';
import { GaiosError, proveRequest, type Node } from '../../../node/src/index.ts';
import { errorAnswer, toJson } from '../../src/admin/answer.ts';
import { routes } from '../../src/admin/routes.ts';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { FIELDS } from './fuzzed-fields.ts';

const actions = [...routes].flatMap(([path, row]) => ('post' in row ? path : []));
const queries = [...routes].flatMap(([path, row]) => ('get' in row && !row.hasValues ? path : []));

const SECRET = 'a secret of more than sixteen bytes';
const SEED = Number(process.env['SEED'] ?? 1);
const REQUESTS = Number(process.env['REQUESTS'] ?? 250);
afterEach(closeAll);

const answerOf = async (response: Response) => ({
  status: response.status,
  last: JSON.parse((await response.text()).trim().split('\n').at(-1) ?? '') as unknown,
});

const post = async (node: Node, path: string, body: string) => {
  const { last } = await answerOf(await fetch(`http://${node.adminAddress}/challenge`));
  const authorization = proveRequest(SECRET, (last as { challenge: string }).challenge, {
    method: 'POST',
    path,
    body,
  });
  return answerOf(
    await fetch(`http://${node.adminAddress}${path}`, { method: 'POST', body, headers: { authorization } }),
  );
};

const nested = (depth: number): string => `${'['.repeat(depth)}${']'.repeat(depth)}`;

test.each(actions)('%s refuses a body that is 10,000 levels deep', async (path) => {
  const node = await runAlone({ secret: SECRET });
  expect(await post(node, path, `{"group":${nested(10_000)}}`)).toMatchObject({
    status: 400,
    last: { error: { code: 'INVALID_ARGUMENT', message: expect.stringContaining('nested too deeply') } },
  });
});

// None is a valid address, so the node never dials anything.
const ODD = [
  'null',
  'true',
  '-1',
  '0',
  '1',
  '2',
  '1.5',
  '1e999',
  '65536',
  '""',
  '"all"',
  '"voter"',
  '"__proto__"',
  '"\\u001b\\ud800"',
  '[]',
  '[null]',
  '{}',
  '{"toString":1,"valueOf":1}',
  '{"toJSON":1}',
  '{"__proto__":{"kind":"leave"}}',
  '{"length":1e9}',
  nested(28),
  nested(5000),
];
const KINDS = {
  addMember: ['nodeId', 'address'],
  addLearner: ['nodeId', 'address'],
  removeMember: ['nodeId'],
  changeMember: ['from', 'to'],
  promote: ['nodeId'],
  demote: ['nodeId'],
  changeAddress: ['nodeId', 'address'],
  changeMembership: ['target'],
  takeBack: [],
  leave: [],
};

/** Mostly of the right form, so that it gets past the first checks. */
const drawObject = (random: SeededRandom, names: readonly string[], ...more: string[]): string => {
  const fields = names
    .filter(() => random.chance(0.95))
    .map((name) => `"${name}":${drawField(random, name)}`);
  return `{${[...more, ...fields].join(',')}}`;
};

const drawField = (random: SeededRandom, name: string): string => {
  const member = (): string => drawObject(random, ['nodeId', 'address', 'role']);
  const [kind, names] = random.pick(Object.entries(KINDS));
  const sound: Record<string, () => string> = {
    operation: () => drawObject(random, names, `"kind":"${kind}"`),
    to: member,
    target: () => `[${member()},${member()}]`,
    group: () => '0',
    voters: () => random.pick(['[1]', '[1,1]', '[1,2]']),
    learners: () => random.pick(['[]', '[1]']),
    id: () => '"000000000000001-0000000000000000"',
    version: () => '1',
    timeoutMs: () => '100',
    force: () => 'false',
    hold: () => 'true',
    end: () => 'true',
    role: () => '"voter"',
    from: () => '1',
    machine: () => '1',
    ids: () => '[1]',
    nodeId: () => random.pick(['1', '2']),
  };
  return (random.chance(0.8) ? sound[name]?.() : undefined) ?? random.pick(ODD);
};

test(`no request is a failure of the node (SEED=${SEED})`, async () => {
  const node = await runAlone({ secret: SECRET, timeoutMs: 3000 });
  const random = new SeededRandom(SEED);
  const statuses = new Set<number>();
  const failures: unknown[] = [];
  for (let count = 0; count < REQUESTS; count++) {
    const path = random.pick([...actions, '/membership/plan', '/membership/change']);
    const whole = drawObject(random, FIELDS[path] ?? []);
    const body = random.chance(0.05) ? whole.slice(0, random.below(whole.length)) : whole;
    const query = `${random.pick(['group', 'forRestart', '%', '__proto__'])}=${encodeURIComponent(random.pick(ODD).slice(0, 60))}`;
    const look = `${random.pick(queries)}?${query}`;
    const isLook = random.chance(0.15);
    const { status, last } = isLook
      ? await answerOf(await fetch(`http://${node.adminAddress}${look}`))
      : await post(node, path, body);
    statuses.add(status);
    // Each failure that the node expects has a code.
    const hasCode = typeof (last as { error?: { code?: unknown } }).error?.code === 'string';
    if (status === 500 && !hasCode)
      failures.push({ request: isLook ? look : `${path} ${body.slice(0, 300)}`, last });
  }
  expect(failures).toEqual([]);
  expect([...statuses]).toEqual(expect.arrayContaining([200, 400, 404, 409]));
  expect(node.status().state).toBe('running');
}, 120_000);

test('an error is serialized whatever its facts are', () => {
  const circle: Record<string, unknown> = {};
  circle['self'] = circle;
  const unreadable = {
    get field(): never {
      throw new Error('no');
    },
  };
  const facts = { circle, unreadable, big: 7n, deep: JSON.parse(nested(10_000)) as unknown, fine: [1, null] };
  expect(
    JSON.parse(toJson(errorAnswer(new GaiosError('GROUP_STALLED', 'why', { facts })).body)),
  ).toMatchObject({
    error: {
      code: 'GROUP_STALLED',
      facts: { circle: { self: '(left out)' }, unreadable: '(left out)', big: '7', fine: [1, null] },
    },
  });
});
