/** Checks all that a node would rely on in a group: each value, the chain of checksums, and the checkpoints. */

import { decodeBatch, unwrapRequest } from '@gaios/sm-base';
import { chainChecksum } from '@gaios/engine/internal';
import { damagedAt, isDamage, verify, type GroupLog, type LogFolder } from '@gaios/backups/restore/internal';
import { INSTANCE_MAX } from '../parse.ts';

export interface Verified {
  readonly groupIdx: number;
  readonly minChosen: number;
  readonly chosenUpTo: number;
  /** The instances of the intact checkpoints from which the log continues. */
  readonly checkpoints: readonly number[];
  readonly problems: readonly string[];
}

/** The most problems that are listed. A lost segment makes every instance in it a problem. */
const PROBLEMS_MAX = 20;

export const verifyGroup = async ({ found, signal }: LogFolder, log: GroupLog): Promise<Verified> => {
  const { groupIdx, meta, isWhole } = log;
  const { minChosen, chosenUpTo } = meta;
  const problems = found.unusable
    .filter((each) => each.groupIdx === groupIdx && each.state === 'damaged')
    .map(({ name, why }) => `checkpoint ${name}: ${why}`);
  const checkpoints: number[] = [];
  for (const checkpoint of log.checkpoints) {
    const damage = await verify(checkpoint, { onBytes: () => {}, signal });
    for (const { path, why } of damage) problems.push(`checkpoint ${checkpoint.id}: ${path}: ${why}`);
    if (damage.length === 0) checkpoints.push(checkpoint.manifest.instanceId);
  }
  if (!isWhole && checkpoints.length === 0)
    problems.push(`the log begins at instance ${minChosen}, and no intact checkpoint leads up to it`);
  return {
    groupIdx,
    minChosen,
    chosenUpTo,
    checkpoints,
    problems: [...problems, ...(await logProblems(log))],
  };
};

const logProblems = async (log: GroupLog): Promise<string[]> => {
  const problems: string[] = [];
  for (let from = Math.max(1, log.meta.minChosen); problems.length < PROBLEMS_MAX;) {
    const reached = { instanceId: from };
    try {
      await checkFrom(log, reached, problems);
      return problems;
    } catch (error) {
      if (!isDamage(error)) throw error;
      const instanceId = Math.max(reached.instanceId, damagedAt(error) ?? 0);
      problems.push(`instance ${instanceId}: ${error.message}`);
      from = instanceId + 1;
    }
  }
  return [...problems, 'the rest of the log was not checked'];
};

/**
 * Checks the values from `reached` on, up to the first damaged one. The chain of checksums is checked from the
 * beginning of the log, or from a checkpoint.
 */
const checkFrom = async (
  log: GroupLog,
  reached: { instanceId: number },
  problems: string[],
): Promise<void> => {
  const { chosenUpTo, checksum: last } = log.meta;
  const recorded = [
    { instanceId: 0, checksum: 0 },
    ...log.checkpoints.map(({ manifest }) => manifest),
    { instanceId: chosenUpTo, checksum: last },
  ];
  let chain: number | undefined;
  const compare = (at: number): void => {
    for (const { instanceId, checksum } of recorded) {
      if (instanceId !== at) continue;
      if (chain !== undefined && chain !== checksum)
        problems.push(`instance ${at}: the values up to here do not match their recorded checksum`);
      chain = checksum;
    }
  };
  compare(reached.instanceId - 1);
  for await (const { instanceId, value } of log.records(reached.instanceId, INSTANCE_MAX)) {
    reached.instanceId = instanceId;
    for (const proposal of decodeBatch(value).proposals) unwrapRequest(proposal);
    if (chain !== undefined) chain = chainChecksum(chain, value);
    compare(instanceId);
    reached.instanceId++;
  }
};
