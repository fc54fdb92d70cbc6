/**
 * Checkpoints of the laboratory: the state of a node's machines as of an instance, with what the log needs to know
 * about it. A checkpoint is durable as soon as it is made or received. The log on disk decides which checkpoint counts.
 */

import { initialConfiguration, type ExecutionTable, type Member } from '@gaios/core';
import type { LabCheckpoint, LabMachine, LabNode } from './types.ts';
import { LabViolation } from './checker.ts';

export const newMachine = (members: readonly Member[]): LabMachine => ({
  executed: [],
  executedUpTo: 0,
  checksum: 0,
  table: new Map(),
  configuration: initialConfiguration(members),
  configurationBallot: 0,
});

export const takeCheckpoint = (machine: LabMachine): LabCheckpoint => {
  const { executed, executedUpTo, checksum, table, configuration, configurationBallot } = machine;
  const base = { instanceId: executedUpTo, checksum, configuration, ballot: configurationBallot };
  return { base, executed: [...executed], table: copyOf(table) };
};

export const loadCheckpoint = ({ base, executed, table }: LabCheckpoint): LabMachine => ({
  executed: [...executed],
  executedUpTo: base.instanceId,
  checksum: base.checksum,
  table: copyOf(table),
  configuration: base.configuration,
  configurationBallot: base.ballot,
});

const copyOf = (table: ExecutionTable): ExecutionTable =>
  new Map([...table].map(([nodeId, row]) => [nodeId, { ...row }]));

/** Finds the checkpoint to start from: the newest one that the log on disk continues. @throws LabViolation */
export const startingPoint = ({ nodeId, disk, checkpoints }: LabNode): LabCheckpoint | undefined => {
  const { chosenUpTo = 0, minChosen = 1 } = disk.meta ?? {};
  const found = checkpoints.findLast(
    ({ base }) => base.instanceId <= chosenUpTo && base.instanceId >= minChosen - 1,
  );
  if (found === undefined && minChosen > 1)
    throw new LabViolation(
      `node ${nodeId}: its log begins at ${minChosen}, and no checkpoint covers what came before`,
    );
  return found;
};

/** The own pending seqs that are covered by the checkpoint. They will not be executed here. */
export const settledBy = (node: LabNode): number[] => {
  const row = node.table.get(node.nodeId);
  if (row?.storageId !== node.storageId || row.boot !== node.boot) return [];
  const seqs: number[] = [];
  for (const { firstSeq, requests } of node.replica.state.session.units) {
    for (let seq = firstSeq; seq < firstSeq + requests.length; seq++) if (seq <= row.last) seqs.push(seq);
  }
  return seqs;
};

/** Rule 1: finds an instance above `chosenUpTo` whose acceptance is on disk but unknown to the running replica. */
export const forgottenAcceptance = ({ disk, replica }: LabNode): number | undefined => {
  const { acceptor, learner } = replica.state;
  for (const { instanceId, ballot, chosen } of disk.records.values()) {
    if (instanceId <= learner.chosenUpTo) continue;
    const held = acceptor.accepted.get(instanceId);
    if (held === undefined || (held.ballot < ballot && !held.chosen) || (chosen && !held.chosen))
      return instanceId;
  }
  return undefined;
};
