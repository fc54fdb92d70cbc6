/** Silent clients in the framework's state. */

import { expect, test } from '@jest/globals';
import { CLIENTS_MAX } from '@gaios/core';
import { decodeFrameworkState, encodeFrameworkState, frameworkPieces } from '@gaios/proto';
import { EXECUTED_BEFORE } from '@gaios/sm-base';
import { comparablePieces, freezeFramework, restoreFramework } from './framework-state.ts';
import { ReplayState } from './replay-state.ts';

const self = { nodeId: 1, storageId: '1'.repeat(32), boot: 1 };
const newState = () =>
  new ReplayState(self, { members: [{ ...self, address: 'a:1', role: 'voter' }], life: 0 });

/** The state of a replica whose first 100 clients are silent, and whose operations all had this result. */
const frozen = (result: unknown, firstId = 0) => {
  const state = newState();
  for (let at = 0; at < CLIENTS_MAX + 100; at++) {
    const requestId = { clientId: `${at === 0 ? firstId : at}`, number: 1 };
    state.record(
      { requestId, smId: 1, instanceId: 2, batchIndex: at, nowMs: 5, clusterVersion: 2 } as never,
      result,
    );
  }
  state.clients.tick(60_005);
  return { state, stored: freezeFramework(2, state, []) };
};

const joined = (pieces: Iterable<Uint8Array>) => Buffer.concat([...pieces]);

test('they are stored whole, also in pieces, and when a restore encodes the state again', () => {
  const { state, stored } = frozen('done');
  const bytes = joined(frameworkPieces(stored));
  expect(bytes.equals(encodeFrameworkState(decodeFrameworkState(bytes)))).toBe(true);
  const restored = newState();
  const base = { instanceId: 2, checksum: 0, configuration: state.configuration, ballot: 0 };
  restoreFramework(bytes, base, restored, []);
  expect(restored.find({ clientId: '0', number: 1 })).toEqual(state.find({ clientId: '0', number: 1 }));
  expect(restored.clients.silentState()).toMatchObject({ clockMs: 60_000, tickMs: 60_005 });
});

test('replicas compare their requests, but not their results', () => {
  const [one, lost, other] = [frozen('done'), frozen(EXECUTED_BEFORE), frozen('done', -1)].map(({ stored }) =>
    joined(comparablePieces(stored)),
  );
  expect([one.equals(lost), one.equals(other)]).toEqual([true, false]);
});
