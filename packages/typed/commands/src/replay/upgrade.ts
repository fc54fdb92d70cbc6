/** Does to a replayed machine what the leader of its group does when all voters have a newer class. */

import { encodeEntry, isNew, replicaOf, type Definition } from '@gaios/machine';
import type { StateMachine } from '@gaios/sm-base';
import { executeOne } from '@gaios/engine/internal';
import { inForce, isStrictClass } from '@gaios/plugin/replay/internal';
import type { ReplayPosition, Upgraded } from '@gaios/cli-base/tools/internal';
import { RANDOM } from './entries.ts';

/**
 * Executes the entries that a leader would propose once every voter has this code. Undefined if there are none.
 * @throws GaiosError MACHINE_MIGRATION_FAILED
 */
export const upgrade = async (machine: StateMachine, at: ReplayPosition): Promise<Upgraded | undefined> => {
  const replica = replicaOf(machine);
  if (replica === undefined || !isStrictClass(machine)) return undefined;
  const { groupIdx, nowMs } = at;
  const { all, newest } = replica.versions;
  const countLetters = (): number => replica.header(groupIdx).strict?.deadLetters ?? 0;
  const lettersBefore = countLetters();
  const first = isNew(replica.header(groupIdx)) ? undefined : inForce(machine, groupIdx);
  if (first === newest) return undefined;
  let from: Definition | undefined = first;
  let { instanceId } = at;
  for (const to of first === undefined ? [newest] : all.slice(all.indexOf(first) + 1)) {
    const entry = to.rules.prepareUpgrade!(at, from?.version ?? 0, to.commands);
    const value = encodeEntry({ ...entry, version: from?.isStrict === true ? from.version : 0 }, RANDOM);
    await executeOne(machine, groupIdx, { value, instanceId: ++instanceId, batchIndex: 0, nowMs });
    from = to;
  }
  return { from: first?.version ?? 0, to: newest.version, deadLetters: countLetters() - lettersBefore };
};
