/** The choice of an empty node, for all replies of a few addresses and all lists that four nodes may discover. */

import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../testkit/src/ports/virtual-clock.ts';
import type { ProcessInfo } from '../../src/discovery/process-info.ts';
import { choose } from '../../src/discovery/choice.ts';
import type { Reply } from '../../src/discovery/discovery.ts';
import { EmptyNode } from '../../src/discovery/empty-node.ts';
import { Lookup } from '../../src/discovery/lookup.ts';

const tuples = <T>(values: readonly T[], length: number): T[][] =>
  length === 0 ? [[]] : tuples(values, length - 1).flatMap((rest) => values.map((value) => [value, ...rest]));

const infoOf = (at: number, rest: Partial<ProcessInfo>): ProcessInfo => ({
  token: `t${at}`,
  address: `host-${at}:7100`,
  ...rest,
});
const replyOf = (answer: ProcessInfo): Reply => ({ address: answer.address, answer });
const member = {
  nodeId: 1,
  storageId: 'a',
  isBound: true,
  clusterId: 7,
  formerIds: [],
  hasLog: true,
  boundAt: 1,
};

const REACHED = { ownAddresses: [], isReached: true };

const REPLIES: Record<string, (at: number) => Reply> = {
  empty: (at) => replyOf(infoOf(at, { empty: { backs: 't0' } })),
  undecided: (at) => replyOf(infoOf(at, { empty: {} })),
  veto: (at) => replyOf(infoOf(at, { empty: { veto: 'has `bootstrap: false`' } })),
  opening: (at) => replyOf(infoOf(at, {})),
  data: (at) => replyOf(infoOf(at, { member })),
  silent: (at) => ({ address: `host-${at}:7100`, problem: 'no answer' }),
  manual: (at) => ({ address: `host-${at}:7100`, isManual: true }),
};

test('a node agrees to bootstrap only if it is discovered, and enough nodes all say that they are empty and back it', () => {
  const own = infoOf(0, { empty: { backs: 't0' } });
  const agreed = [0, 1, 2, 3].flatMap((length) =>
    tuples(Object.keys(REPLIES), length).flatMap((kinds) =>
      tuples([true, false], 2).flatMap(([isDiscovered, hasAddresses]) => {
        const replies = [replyOf(own), ...kinds.map((kind, at) => REPLIES[kind](at + 1))];
        const problem = hasAddresses ? undefined : 'no such name';
        const choice = choose({ own, replicas: 3, problem, isDiscovered, replies, ...REACHED });
        return choice.kind === 'back' && choice.isUnanimous ? [[...kinds, isDiscovered, hasAddresses]] : [];
      }),
    ),
  );
  expect(agreed).toEqual([
    ['empty', 'empty', true, true],
    ['empty', 'empty', 'empty', true, true],
  ]);
});

test('two nodes both bootstrap only if their lists share no node', () => {
  const all = [0, 1, 2, 3];
  const counts = new Set<number>();
  for (const masks of tuples([0, 1, 2, 3, 4, 5, 6, 7], 4)) {
    const lists = all.map((at) => [
      at,
      ...all.filter((other) => other !== at).filter((_, bit) => (masks[at] >> bit) & 1),
    ]);
    const round = (nodes: ProcessInfo[]) =>
      all.map((at) => {
        const replies = lists[at].map((other) => replyOf(nodes[other]));
        return choose({
          own: nodes[at],
          replicas: 2,
          problem: undefined,
          isDiscovered: true,
          replies,
          ...REACHED,
        });
      });
    const firsts = round(all.map((at) => infoOf(at, { empty: {} })));
    const seconds = round(
      firsts.map((choice, at) =>
        infoOf(at, { empty: { backs: choice.kind === 'back' ? choice.candidate : undefined } }),
      ),
    );
    const candidates = all.filter((at) => {
      const choice = seconds[at];
      return choice.kind === 'back' && choice.isUnanimous && choice.candidate === `t${at}`;
    });
    const listed = candidates.flatMap((at) => lists[at]);
    if (new Set(listed).size < listed.length) throw new Error(`two candidates with ${JSON.stringify(lists)}`);
    counts.add(candidates.length);
  }
  expect([...counts].toSorted((a, b) => a - b)).toEqual([0, 1, 2]);
});

test('a node that has waited for a cluster bootstraps none after a restart on its folder, not even from backups', async () => {
  const start = async (folder, others: Reply[]) => {
    const clock = new VirtualClock();
    const own = infoOf(0, {});
    let [outcome, why]: unknown[] = [];
    const discovery = {
      token: own.token,
      answerWith: () => {},
      lookup: new Lookup(
        () => [own, ...others].map(({ address }) => address),
        { clock, network: { resolve: () => Promise.resolve(['10.0.0.1']) } } as never,
        1_000,
      ),
      ask: (address, info) =>
        Promise.resolve(others.find((each) => each.address === address) ?? replyOf(info)),
    };
    const node = new EmptyNode({
      options: { replicas: 1, tuning: { silentAfterMs: 1_000 } },
      clock,
      discovery,
      ownAddress: { advertised: own.address, spellings: [own.address], update: () => {} },
      folder,
      hasBackups: () => Promise.resolve(true),
      onWait: (reason) => (why = reason),
    } as never);
    void node.run().then(({ kind }) => (outcome = kind));
    await clock.advance(10_000);
    return outcome ?? why;
  };
  let hasMet = false;
  const folder = { hasMet: () => hasMet, noteMet: () => (hasMet = true) };
  expect(await start(folder, [])).toBe('bootstrap');
  expect(await start(folder, [replyOf(infoOf(1, { member }))])).toContain('has no leader');
  expect(await start(folder, [])).toContain('start all nodes on empty folders');
});
