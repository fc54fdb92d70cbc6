/** Tests a replica that returns to its group, and so learns an old part of the log in which its own disk is a voter. */

import { expect, test } from '@jest/globals';
import { encodeBatch } from '@gaios/sm-base';
import { member, options, speaker, three } from '../../test/step.ts';
import { decodeConcluded, encodeConcluded } from '../protocol/configuration.ts';
import type { Message } from '../protocol/messages.ts';
import { Replica } from '../replica.ts';

const joinsAt = { gid: 77, version: 9 };
const ballot = 2 * 65_536 + 2;

/** Returns the replica of node 1 after a restart, with its log at instance 1. */
const restarted = (more: object): Replica => {
  const configuration = encodeConcluded({ configuration: three, ballot: 65_538, ...more });
  const meta = { promised: 65_538, promisedTo: '', chosenUpTo: 1, checksum: 0, minChosen: 1, configuration };
  return new Replica(options(), { stored: { groupIdx: 0, meta }, tail: [] });
};

const answers = (replica: Replica, message: Message): string[] => {
  replica.receive(speaker(2), message, 77);
  return replica.take().sends.map((send) => send.message.kind);
};

const value = encodeBatch({ timeMs: 0, proposals: [] });

test.each<Message>([
  { kind: 'PrepareDryRun', ballot, from: 2 },
  { kind: 'Prepare', ballot, from: 2 },
  { kind: 'Accept', ballot, chosenUpTo: 1, checksum: 0, entries: [{ instanceId: 2, value }] },
  { kind: 'ConfirmLeader', ballot, round: 1 },
])('it does not answer $kind of a member that lags', (message) => {
  expect(answers(restarted({}), message)).toContain(`${message.kind}Reply`);
  expect(answers(restarted({ joinsAt }), message)).not.toContain(`${message.kind}Reply`);
});

test.each([
  [8, joinsAt],
  [9, undefined],
])('after a checkpoint with version %d, it stores %j as the version to reach', (version, stored) => {
  const replica = restarted({ joinsAt });
  const configuration = { ...three, version, members: [member(1), member(2)] };
  expect(replica.install({ instanceId: 20, checksum: 0, configuration, ballot })).toBe('installed');
  expect(replica.view.votes).toBe(stored === undefined);
  expect(decodeConcluded(replica.take().write.meta.configuration).joinsAt).toEqual(stored);
});
