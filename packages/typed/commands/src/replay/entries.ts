/** Rewrites the entries of a log, so that a replay can execute them out of their place or under edited code. */

import { randomInt } from 'node:crypto';
import { decodeEntry, encodeEntry, replicaOf, type CommandEntry } from '@gaios/machine';
import { partsOf, skipsOf } from '@gaios/machine/internal';
import type { StateMachine } from '@gaios/sm-base';
import type { GroupLog, Operation } from '@gaios/backups/restore/internal';

export const RANDOM = { nextInteger: (): number => randomInt(2 ** 47) };

/** Its session would answer the command as a repeat. Undefined unless it is a command for the version in force. */
export const withoutSession = (
  machine: StateMachine,
  { groupIdx, skips }: GroupLog,
  value: Uint8Array,
): Uint8Array | undefined => {
  // A skip names the entry by its nonce, so it would not apply to the copy.
  if (skipsOf(value, skips).length > 0) return undefined;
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

/** The entry that puts a version in force names the fields that the class had then. */
export const withPresentFields = (operation: Operation, machine: StateMachine): Operation => {
  const replica = replicaOf(machine);
  const entry = replica && decodeEntry(operation.value);
  if (entry?.kind !== 'upgrade') return operation;
  const { rules, commands } =
    replica?.versions.all.find((each) => each.isStrict && each.version === entry.to) ?? {};
  const present = rules?.upgradeEntry?.(entry.from, commands ?? []);
  if (present === undefined || present.fields.join() === entry.fields.join()) return operation;
  return { ...operation, value: encodeEntry({ ...entry, ...present }, RANDOM) };
};
