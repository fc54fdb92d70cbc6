/** Over HTTP: names of machines, their list, the values of strict machines, and the statuses of their errors. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { StrictMachine } from '../../../../node/src/index.ts';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { Journal } from '@gaios/test-harness/journal';
import { Wallet } from '@gaios/test-harness/wallet';

afterEach(closeAll);

const clients = { address: '127.0.0.1:0', allowAnonymous: true };
const urlOf = (node) => node.clientUrl.replace('ws', 'http');

const askerOf = (node) => async (path, body?) => {
  const response = await fetch(urlOf(node) + path, body === undefined ? {} : { method: 'POST', body });
  return [response.status, await response.json()];
};

const run = (...classes) =>
  runAlone({ groupCount: 2, clients, stateMachines: () => classes.map((Class) => new Class()) });

class Notes extends StrictMachine {
  static smId = 3;
  static smName = 'notes';
  state = {};
  which = this.view(() => this.smId);
}

describe('names', () => {
  test('stand for the smId, with a key or a group', async () => {
    const ask = askerOf(await run(Journal, Wallet));
    expect(await ask('/machines/wallet/book?key=ann', '{"cents":5}')).toEqual([200, { result: 5 }]);
    expect(await ask('/machines/2/balance?key=ann')).toEqual([200, { result: 5 }]);
    const byGroup = await Promise.all([0, 1].map((at) => ask(`/machines/wallet/balance?groupIdx=${at}`)));
    expect(byGroup.map(([, { result }]) => result).toSorted((a, b) => a - b)).toEqual([0, 5]);
    expect((await ask('/machines/wallet/balance'))[1].error.message).toContain('needs the parameter key');
    for (const query of ['', '?key=ann']) {
      const [status, { error }] = await ask(`/machines/Journal/entries${query}`);
      expect([status, error.code]).toEqual([404, 'UNKNOWN_STATE_MACHINE']);
      expect(error.message).toContain('it has 1 (Journal, without `static smName`), wallet');
    }
  });

  test('outlast a version and a minifier, but do not pass to another machine', async () => {
    const t = class extends Notes {
      static version = 2;
      static previous = Notes;
    };
    class Drafts extends Notes {
      static smId = 4;
    }
    const ask = askerOf(await run(Drafts, t));
    expect(await ask('/machines/notes/which')).toEqual([200, { result: 3 }]);
    const [, { machines }] = await ask('/machines');
    expect(machines.map(({ smId, smName }) => [smId, smName])).toEqual([
      [3, 'notes'],
      [4, undefined],
    ]);
  });

  const named = (smName, smId = 4) =>
    Object.assign(
      class Other extends StrictMachine {
        state = {};
      },
      { smId, smName },
    );

  test.each([
    [[Notes, named('notes')], 'Notes (smId 3) and Other (smId 4) both have the name notes'],
    [[named('7up')], 'Other.smName must be a letter'],
    [[named('my notes')], 'Other.smName must be a letter'],
    [[named(5)], 'Other.smName must be a letter'],
    [
      [Object.assign(named(undefined, 3), { version: 2, previous: Notes })],
      "give version 2 `static smName = 'notes'`",
    ],
  ])('that would mislead stop the start (%#)', async (classes, message) => {
    await expect(run(...classes)).rejects.toThrow(message);
  });
});

test('a node finds and lists the machines of groups that it does not run, or says that it cannot', async () => {
  const stateMachines = (groupIdx) => (groupIdx === 0 ? [new Journal()] : [new Journal(), new Notes()]);
  const live = await LiveNodes.start({ groupCount: 1, options: () => ({ clients, stateMachines }) });
  closesLater(() => live.close());
  await live.node(1).createGroup({ groupIdx: 1, members: [3], kind: '' });
  await live.node(3).waitFor({ groupIdx: 1, leader: 3 });
  const ask = askerOf(live.node(1));
  expect(await ask('/machines/notes/which?groupIdx=1')).toEqual([200, { result: 3 }]);
  expect((await ask('/machines/notes/which'))[0]).toBe(404);
  expect((await ask('/machines'))[1].machines).toEqual([
    expect.objectContaining({ smId: 1, className: 'Journal', groupIdxs: [0, 1] }),
    {
      smId: 3,
      smName: 'notes',
      className: 'Notes',
      groupIdxs: [1],
      members: [{ name: 'which', kind: 'view', takesArgument: false }],
      offersWatch: true,
    },
  ]);
  await live.stop(3);
  expect(await ask('/openapi.json')).toMatchObject([503, { error: { facts: { groupIdx: 1 } } }]);
}, 30_000);

describe('values', () => {
  const DUE = { $date: '2030-01-31T12:00:00.123Z' };

  test('of a strict machine arrive and return as they are', async () => {
    const ask = askerOf(await run(Wallet));
    for (const [value, type] of [
      [DUE, 'Date'],
      [{ $date: 'invalid' }, 'Date'],
      [{ $date: '+275760-09-13T00:00:00.000Z' }, 'Date'],
      [{ $buffer: 'AP8=' }, 'Buffer'],
      [{ $bytes: 'AP8=' }, 'Uint8Array'],
      [{ $object: { $date: 5 } }, 'Object'],
      [
        { $map: [[DUE, { $set: [{ $bigint: '1' }, [{ $undefined: true }, { $number: '-0' }, '\ud800']] }]] },
        'Map',
      ],
    ])
      expect(await ask('/machines/wallet/mirror?key=a', JSON.stringify(value))).toEqual([
        200,
        { result: { value, type } },
      ]);
  });

  test('keep their dates in rejections and events', async () => {
    const node = await run(Wallet);
    const book = (cents) => askerOf(node)('/machines/wallet/book?key=a', JSON.stringify({ cents, due: DUE }));
    expect(await book(-1)).toEqual([422, { rejection: { code: 'NOT_ENOUGH', details: { due: DUE } } }]);
    const { body } = await fetch(`${urlOf(node)}/machines/wallet/watch?key=a`);
    await book(1);
    let text = '';
    for await (const piece of body.pipeThrough(new TextDecoderStream()))
      if ((text += piece).includes('data:')) break;
    expect(text).toContain(`data: ${JSON.stringify({ cents: 1, due: DUE })}\n`);
  });
});

test('a command that throws has the status 500, and one that not all voters have 503', async () => {
  class Newer extends Notes {
    fresh = this.command(() => 1);
    crash = this.command(() => JSON.parse('{'));
  }
  const options = (id) => ({ clients, stateMachines: () => [id === 1 ? new Newer() : new Notes()] });
  const live = await LiveNodes.start({ groupCount: 1, options });
  closesLater(() => live.close());
  const ask = askerOf(live.node(1));
  const error = { code: 'NOT_DEPLOYED', outcome: 'not-executed', retryable: true };
  expect(await ask('/machines/notes/fresh', '')).toMatchObject([503, { error }]);
  expect(await askerOf(await run(Newer))('/machines/notes/crash', '')).toMatchObject([
    500,
    { error: { code: 'COMMAND_FAILED', outcome: 'not-executed', retryable: false } },
  ]);
}, 30_000);
