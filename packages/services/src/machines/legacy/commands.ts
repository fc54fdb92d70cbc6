/** The commands of a `Machine` or `SqliteMachine`, the classes of Gaios 0.2.0. */

import type { CommandEntry, Definition } from '@gaios/machine';
import { SESSION_WINDOW, type AttemptOptions, type Reply } from '@gaios/machine/caller';
import { GaiosError, NO_BYTES } from '@gaios/sm-base';
import type { Lane } from '@gaios/engine/internal';
import type { LocalMachine } from '../local-machine.ts';

/** To ignore an idempotency key would let a repeat run again. */
export const keyRefusal = ({ replica, facts }: LocalMachine, { name }: Definition): GaiosError => {
  const isComing = replica.definition.isStrict;
  const detail = `${name} takes no idempotency key ${isComing ? 'until its new version is in force' : 'because it is no StrictMachine or StrictSqliteMachine'}`;
  return new GaiosError(isComing ? 'NOT_DEPLOYED' : 'INVALID_ARGUMENT', detail, { facts });
};

/** Writes format 1 as long as it will do, since Gaios 0.2.0 reads no other. */
export const proposeLegacy = (
  machine: LocalMachine,
  one: CommandEntry,
  options: AttemptOptions,
  lane: Lane,
): Promise<Reply> => {
  // The session was opened under a strict version, which this replica has not reached yet.
  if (one.number - one.floor >= SESSION_WINDOW) return Promise.resolve({ status: 'early', value: NO_BYTES });
  const entry =
    one.ignoresBacklog === true ? ({ kind: 'commands', commands: [one], version: 0 } as const) : one;
  return machine.proposeCommands(entry, options, lane);
};
