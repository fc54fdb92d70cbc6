/**
 * Checkpoints in the model. A checkpoint is the state of a node as of the last instance that it has executed. The node
 * keeps it when it truncates its log, and sends it to others. These may install it at any moment, or never: like a
 * letter, it may be late, lost or duplicated. The transfer of files is not modelled, so a checkpoint arrives whole.
 */

import { checksumAt, decodeConcluded, initialConfiguration, type Message } from '@gaios/core';
import { storageIdOf, type Letter } from '../lab/lab.ts';
import type { ModelCheckpoint, ModelNode } from './model-node.ts';

interface Shipped {
  readonly kind: 'Checkpoint';
  readonly instanceId: number;
  readonly checkpoint: ModelCheckpoint;
}

/** Returns undefined if the node has nothing to make a checkpoint of. */
export const checkpointOf = (node: ModelNode): ModelCheckpoint | undefined => {
  const { state, executedUpTo, configuration, table, restore } = node;
  const checksum = state && checksumAt(state.learner, executedUpTo);
  if (state === undefined || restore !== undefined || checksum === undefined) return undefined;
  if (configuration.version === 0) return undefined;
  const copy = new Map([...table].map(([nodeId, row]) => [nodeId, { ...row }]));
  // Take the ballot from the disk. The replica may already have concluded a later change, which is not executed yet.
  const ballot = concludedBallot(node);
  return { base: { instanceId: executedUpTo, checksum, configuration, ballot }, table: copy };
};

/** The ballot of the last change on disk. No change is executed before it is on disk. */
const concludedBallot = ({ disk }: ModelNode): number =>
  decodeConcluded(disk.meta?.configuration ?? new Uint8Array(0))?.ballot ?? 0;

/** Whether a node may truncate its log: it must have executed an instance that is still in the log. */
export const mayClean = (node: ModelNode): boolean =>
  node.cleans > 0 && node.state !== undefined && node.executedUpTo >= node.state.learner.minChosen;

export const shippedTo = (
  { nodeId, incarnation, state }: ModelNode,
  to: number,
  checkpoint: ModelCheckpoint,
): Letter => {
  const message: Shipped = { kind: 'Checkpoint', instanceId: checkpoint.base.instanceId, checkpoint };
  const from = { nodeId, storageId: storageIdOf(nodeId, incarnation) };
  const historyId = state?.configuration.gid ?? 0;
  // No replica receives this message. It is a letter only because it travels like one.
  return { from, to, historyId, message: message as unknown as Message };
};

export const shippedIn = ({ message }: Letter): ModelCheckpoint | undefined =>
  (message.kind as string) === 'Checkpoint' ? (message as unknown as Shipped).checkpoint : undefined;

/**
 * The checkpoints of a start: the newest one that the log continues, and one above it whose installation was
 * interrupted.
 */
export const startingPoints = ({
  nodeId,
  disk,
}: ModelNode): {
  readonly base: ModelCheckpoint | undefined;
  readonly above: ModelCheckpoint | undefined;
} => {
  const { chosenUpTo = 0, minChosen = 1 } = disk.meta ?? {};
  const base = disk.checkpoints.findLast(
    ({ base: { instanceId } }) => instanceId <= chosenUpTo && instanceId >= minChosen - 1,
  );
  if (base === undefined && minChosen > 1)
    throw new Error(
      `node ${nodeId}: its log begins at ${minChosen}, and no checkpoint covers what came before`,
    );
  const above = disk.checkpoints.findLast(({ base: { instanceId } }) => instanceId > chosenUpTo);
  return { base, above };
};

/** The checkpoints of a node after it gets a new one, in order. Those that can no longer count are removed. */
export const keptWith = ({ disk }: ModelNode, checkpoint: ModelCheckpoint): readonly ModelCheckpoint[] => {
  const minChosen = disk.meta?.minChosen ?? 1;
  const others = disk.checkpoints.filter(
    ({ base: { instanceId } }) => instanceId >= minChosen - 1 && instanceId !== checkpoint.base.instanceId,
  );
  return [...others, checkpoint].toSorted((a, b) => a.base.instanceId - b.base.instanceId);
};

/** The state of a node that starts from a checkpoint, or has just installed one. */
export const loaded = ({
  base,
  table,
}: ModelCheckpoint): Pick<ModelNode, 'executedUpTo' | 'table' | 'configuration'> => ({
  executedUpTo: base.instanceId,
  table: new Map([...table].map(([nodeId, row]) => [nodeId, { ...row }])),
  configuration: base.configuration,
});

export const nothingExecuted = (): Pick<ModelNode, 'executedUpTo' | 'table' | 'configuration'> => ({
  executedUpTo: 0,
  table: new Map(),
  configuration: initialConfiguration([]),
});

/** The own pending seqs that a checkpoint covers. */
export const settledBy = ({ state, table, nodeId, boot, incarnation }: ModelNode): number[] => {
  const row = table.get(nodeId);
  if (state === undefined || row?.storageId !== storageIdOf(nodeId, incarnation) || row.boot !== boot)
    return [];
  const seqs: number[] = [];
  for (const { firstSeq, requests } of state.session.units) {
    for (let seq = firstSeq; seq < firstSeq + requests.length; seq++) if (seq <= row.last) seqs.push(seq);
  }
  return seqs;
};
