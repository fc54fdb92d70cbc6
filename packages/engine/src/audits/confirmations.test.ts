import { expect, test } from '@jest/globals';
import type { Configuration } from '@gaios/core';
import { VirtualClock } from '@gaios/testkit';
import type { ProposeCall } from '../requests/pending-proposal.ts';
import type { Operation } from '../execution/replay-state.ts';
import type { Confirmation } from '../requests/confirmation.ts';
import { Confirmations } from './confirmations.ts';

const votedBy = (...nodeIds: readonly number[]): Configuration => ({
  gid: 1,
  version: 1,
  members: nodeIds.map((nodeId) => ({ nodeId, address: '', role: 'voter', storageId: '' })),
});
const RESULT = Uint8Array.of(1);
const operation: Operation = {
  instanceId: 7,
  batchIndex: 0,
  nowMs: 0,
  smId: 1,
  value: RESULT,
  ownSeq: 1,
  requestId: undefined,
  ifMasterVersion: undefined,
  toConfirm: true,
};

/**
 * Sets up node 1 after it has executed an operation with `confirm`. The returned `digest` is what other nodes report if
 * they have the same result.
 */
const executedAmong = (machine: { readonly configuration: Configuration }, chosenUpTo = 7) => {
  let asked: Confirmation | undefined;
  const clock = new VirtualClock();
  const confirmations = new Confirmations(
    {
      groupIdx: 0,
      view: { chosenUpTo },
      membership: { machine },
      proposals: {
        start: (call: ProposeCall) => {
          asked = call.confirmation;
          return Promise.resolve('its result');
        },
        confirmationOf: () => asked,
      },
    },
    1,
    clock.view(),
  );
  // Execute an operation of another node first, only to learn the digest of the result.
  confirmations.executed({ ...operation, ownSeq: 0, nowMs: clock.view().wallMs() }, RESULT);
  const digest = confirmations.take()?.results[0]?.[2] ?? '';
  const requests = [{ smId: 1, payload: RESULT }];
  const options = { timeoutMs: 1_000 };
  const confirmed = confirmations.run({ requests, contexts: [], single: true, options });
  confirmations.executed(operation, RESULT);
  const hear = (nodeId: number, got: string): void =>
    confirmations.heard({ kind: 'results', nodeId, results: [[7, 0, got]] });
  return { confirmations, digest, hear, confirmed: () => clock.complete(confirmed, 5_000) };
};

test('the report of a voter counts even if the voter was restarted and does not know the result any more', async () => {
  const { digest, hear, confirmed } = executedAmong({ configuration: votedBy(1, 2, 3, 4, 5) });
  hear(2, digest);
  hear(2, '');
  hear(3, '');
  hear(4, digest);
  expect(await confirmed()).toBe('its result');
});

test('the majority is one of the voters at the time of the operation', async () => {
  const machine = { configuration: votedBy(1, 2, 3) };
  const { digest, hear, confirmed } = executedAmong(machine);
  machine.configuration = votedBy(1, 2, 3, 4);
  hear(2, digest);
  expect(await confirmed()).toBe('its result');
});

test('a call does not wait for reports that a checkpoint has skipped', async () => {
  const { confirmations, confirmed } = executedAmong({ configuration: votedBy(1, 2, 3) });
  confirmations.restored();
  await expect(confirmed()).rejects.toMatchObject({ code: 'NOT_CONFIRMED', outcome: 'executed' });
});

test('a voter reports results that are old by the clock only if they are at the end of the log', () => {
  const machine = { configuration: votedBy(1, 2, 3) };
  for (const [chosenUpTo, said] of [
    [operation.instanceId, 1],
    [100_000, undefined],
  ] as const) {
    const { confirmations } = executedAmong(machine, chosenUpTo);
    confirmations.executed({ ...operation, ownSeq: 0, nowMs: -3_600_000 }, RESULT);
    expect(confirmations.take()?.results.length).toBe(said);
  }
});
