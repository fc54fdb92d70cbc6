import { describe, expect, test } from '@jest/globals';
import { bytes, configuration, disk, member, options, step } from '../../test/step.ts';
import { encodeConcluded } from '../protocol/configuration.ts';
import { checksumAt } from './checksums.ts';
import { resetProposer, restoreState } from './state.ts';
import { stateKey } from './clone.ts';

const config = configuration([member(1), member(2)]);
const meta = {
  promised: 65_538,
  promisedTo: disk(2),
  chosenUpTo: 6,
  checksum: 9,
  minChosen: 5,
  configuration: encodeConcluded({ configuration: config, ballot: 65_537 }),
};
const tail = [{ instanceId: 8, ballot: 65_538, chosen: false, value: bytes('x') }];

describe('a restored state', () => {
  test('contains what the disk holds', () => {
    const state = restoreState(options(), { stored: { groupIdx: 0, meta }, tail });
    expect(state).toMatchObject({
      configuration: config,
      configurationBallot: 65_537,
      executedUpTo: 0,
      acceptor: { promised: 65_538, promisedTo: disk(2) },
      learner: { chosenUpTo: 6, minChosen: 5, checksum: 9 },
      proposer: { role: 'follower' },
    });
    expect([...state.acceptor.accepted]).toEqual([
      [8, { ballot: 65_538, value: bytes('x'), chosen: false, writeSeq: 0 }],
    ]);
    expect([checksumAt(state.learner, 6), checksumAt(state.learner, 5)]).toEqual([9, undefined]);
  });

  test('raises the promise to the ballot of the last change, whose owner is not known', () => {
    const raised = encodeConcluded({ configuration: config, ballot: 131_073 });
    const state = restoreState(options(), {
      stored: { groupIdx: 0, meta: { ...meta, configuration: raised } },
      tail,
    });
    expect(state.acceptor).toMatchObject({ promised: 131_073, promisedTo: '' });
  });

  test('from an empty disk has the initial configuration, with no disk bound', () => {
    const state = restoreState(options(), { stored: undefined, tail: [] });
    expect(state.configuration).toMatchObject({ gid: 0, version: 0 });
    expect(state).toMatchObject({ acceptor: { promised: 0 }, learner: { chosenUpTo: 0, minChosen: 1 } });
  });

  test('numbers its requests differently for each disk', () => {
    const of = (storageId: string): number =>
      restoreState(options({ self: { nodeId: 1, storageId, boot: 1 } }), { stored: undefined, tail: [] })
        .reader.nextId;
    expect(of(disk(1))).not.toBe(of(disk(2)));
    expect(Number.isSafeInteger(of('f'.repeat(32)) + 2 ** 20)).toBe(true);
    expect(of('')).toBe(1);
  });
});

test('a proposer that is reset only keeps the highest ballot and the ranks of the voters', () => {
  const { state } = step();
  const fresh = stateKey(state);
  Object.assign(state.proposer, {
    role: 'leader',
    ballot: 5,
    next: 4,
    readyAt: 3,
    queueBytes: 9,
    highestSeen: 7,
  });
  state.proposer.inflight.set(3, { value: bytes('x'), acks: new Set(), isLate: false, origins: [] });
  state.proposer.trailing.ranks.set(2, 3);
  state.proposer.trailing.voters = [3];
  resetProposer(state.proposer);
  expect([state.proposer.highestSeen, state.proposer.trailing.ranks.get(2)]).toEqual([7, 3]);
  state.proposer.highestSeen = 0;
  state.proposer.trailing.ranks.clear();
  expect(stateKey(state)).toBe(fresh);
});
