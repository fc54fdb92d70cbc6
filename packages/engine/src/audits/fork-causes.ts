/** Determines why this replica differs from a majority, and which code has written the majority's state. */

import type { ComparedMachine } from './compared-machine.ts';
import type { Fork } from './fork.ts';
import { RELEASED } from './hashed-machine.ts';
import type { RowVerdict } from './round.ts';

export interface OwnFork extends Fork {
  /** Whether some voters were not heard, so that this replica may yet prove to be right. */
  readonly isUndecided?: boolean;
  /** The hash of the machine's class when the fork was detected. */
  readonly code?: string | undefined;
}

/** A difference that a round has found in one machine. */
export interface Finding {
  readonly smId: number;
  /** The machine that differs. It is undefined for the framework's state. */
  readonly machine: ComparedMachine | undefined;
  readonly instanceId: number;
  readonly verdicts: readonly Pick<RowVerdict, 'aspect' | 'kind' | 'majority'>[];
  /** Whether a majority of other nodes agrees in all machines. */
  readonly isProven?: boolean;
  /** The versions of SQLite that the voters have reported in that round. */
  readonly sqliteVersions?: readonly string[];
}

/**
 * Whether the machine's code comes from a release. That is also true if only this replica has missed the switch to the
 * first release.
 */
const isReleased = ({ smId, machine, verdicts }: Finding): boolean =>
  machine?.code === RELEASED ||
  verdicts.some(({ majority }) => majority.some(({ code }) => code[smId] === RELEASED));

/** What this replica knows of its own past. */
interface OwnHistory {
  readonly storageId: string;
  /** The majority's reports come from the part of the log that this node replays at its start. */
  readonly isReplayed: boolean;
  readonly hasJustReloaded: boolean;
  /** Whether the disk still has a state that was set aside when this replica was outvoted. */
  readonly hasSetAside: () => boolean;
  /** See `Forks.mayHaveShortWrites`. */
  readonly mayHaveShortWrites: boolean;
}

export const causeOf = (finding: Finding, own: OwnHistory): Fork['cause'] => {
  const { smId, machine, verdicts } = finding;
  if (machine?.stops !== true && machine?.replica === undefined) return 'minority';
  const majority = verdicts.flatMap((verdict) => verdict.majority);
  if (machine.replica === undefined) {
    // The cause is `code` only if every report of the majority names another source. A node of 0.11.0 reports no source
    // for a plain `StateMachine`, which counts as the same source.
    if (majority.every(({ code }) => (code[smId] ?? machine.code) !== machine.code)) return 'code';
    return own.hasJustReloaded || own.hasSetAside() ? 'repeated' : 'minority';
  }
  const hadOther = majority.some(({ storageId }) => storageId === own.storageId);
  // Do not blame the replay if Gaios 0.7.0 or earlier may have written its checkpoint wrongly. A reload repairs that.
  const blamesCheckpoint = own.mayHaveShortWrites && machine.replica.isProneToShortWrites === true;
  if (hadOther || (own.isReplayed && machine.replays && !blamesCheckpoint)) return 'replay';
  if (!isReleased(finding) && majority.every(({ code }) => code[smId] !== machine.code)) return 'code';
  return own.hasJustReloaded ? 'repeated' : 'minority';
};

/**
 * Returns what speaks against a changed class on this node as the cause (`Fork.source`). `known` is this replica's
 * earlier fork of the same machine, if any.
 */
export const sourceOf = (
  finding: Finding,
  cause: Fork['cause'],
  ownStorageId: string,
  known: OwnFork | undefined,
): Fork['source'] => {
  if (isReleased(finding)) return 'release';
  if (cause !== 'code' && cause !== 'replay') return undefined;
  const { smId, machine, verdicts } = finding;
  const majority = verdicts.flatMap((verdict) => verdict.majority);
  const own = majority.filter(({ storageId }) => storageId === ownStorageId);
  if ((own.length > 0 ? own : majority).some(({ code }) => code[smId] === machine?.code)) return 'same';
  if (own.length > 0) return undefined;
  // Keep an earlier finding of `earlier`. After a restart, the log may not have the rounds from before the code changed
  // any more.
  const wasKnown = known?.source === 'earlier' && known.code === machine?.code;
  return wasKnown || machine?.hadMajority === true ? 'earlier' : undefined;
};
