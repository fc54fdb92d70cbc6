/**
 * The commands that a log still has from before its oldest checkpoint. The states on which they ran are gone, so they
 * cannot be replayed. They are real input all the same, so two versions can run them on the state of that checkpoint.
 */

import { decodeEntry, encodeEntry, replicaOf, type CommandEntry } from '@gaios/machine';
import { partsOf, skipsOf } from '@gaios/machine/internal';
import { decodeBatch, unwrapRequest, type StateMachine } from '@gaios/sm-base';
import type { GroupLog, Operation, Replay } from '@gaios/backups/restore/internal';
import { RANDOM } from './migration.ts';

export async function* earlierCommands(
  log: GroupLog,
  replay: Replay,
  upTo = replay.startsAfter,
): AsyncGenerator<Operation, void> {
  const { machines, nowMs } = replay;
  let instanceId = log.meta.chosenUpTo;
  for await (const record of log.records(Math.max(1, log.meta.minChosen), upTo)) {
    for (const [batchIndex, proposal] of decodeBatch(record.value).proposals.entries()) {
      const { smId, payload } = unwrapRequest(proposal);
      // A skip names the entry by its nonce, so it would not apply to the copy.
      if (skipsOf(payload, log.skips).length > 0) continue;
      const value = withoutSession(machines.get(smId), log.groupIdx, payload);
      const loggedAt = { instanceId: record.instanceId, batchIndex };
      if (value !== undefined)
        yield { smId, value, instanceId: ++instanceId, batchIndex: 0, nowMs, loggedAt };
    }
  }
}

/** Its session would answer the command as a repeat. Undefined unless it is a command for the version in force. */
const withoutSession = (
  machine: StateMachine | undefined,
  groupIdx: number,
  value: Uint8Array,
): Uint8Array | undefined => {
  const replica = replicaOf(machine);
  const entry = replica && decodeEntry(value);
  if (entry === undefined || (entry.version ?? 0) !== (replica?.header(groupIdx).strict?.version ?? 0))
    return undefined;
  const alone = (command: CommandEntry): CommandEntry => ({ ...command, session: '', number: 0, floor: 0 });
  if (entry.kind === 'command') return encodeEntry(alone(entry), RANDOM);
  const parts = partsOf(entry).map((part) => ({ ...part, commands: part.commands.map(alone) }));
  if (parts[0] === undefined) return undefined;
  return encodeEntry(entry.kind === 'shared' ? { ...entry, parts } : parts[0], RANDOM);
};
