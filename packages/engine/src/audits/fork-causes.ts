/** Why this replica differs from a majority, and which code has written the majority's state. */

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

/** Rows of one machine that differ in a round. */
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

/** Whether the machine runs under a release. That is also true if this replica alone has missed the first switch. */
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
  /** See `Forks`. */
  readonly mayHaveShortWrites: boolean;
}

export const causeOf = (finding: Finding, own: OwnHistory): Fork['cause'] => {
  const { smId, machine, verdicts } = finding;
  if (machine?.stops !== true && machine?.replica === undefined) return 'minority';
  const majority = verdicts.flatMap((verdict) => verdict.majority);
  if (machine.replica === undefined) {
    // A node of 0.11.0 does not name the source of a machine on bytes.
    if (majority.every(({ code }) => (code[smId] ?? machine.code) !== machine.code)) return 'code';
    return own.hasJustReloaded || own.hasSetAside() ? 'repeated' : 'minority';
  }
  const hadOther = majority.some(({ storageId }) => storageId === own.storageId);
  // The replay may differ only because an earlier Gaios wrote its checkpoint wrongly. A reload repairs that.
  const blamesCheckpoint = own.mayHaveShortWrites && machine.replica.isProneToShortWrites === true;
  if (hadOther || (own.isReplayed && machine.replays && !blamesCheckpoint)) return 'replay';
  if (!isReleased(finding) && majority.every(({ code }) => code[smId] !== machine.code)) return 'code';
  return own.hasJustReloaded ? 'repeated' : 'minority';
};

/** `known`: this replica's fork of the same machine, if it had one before. */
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
  // After a restart, the log may no longer have the rounds from before the code changed.
  const wasKnown = known?.source === 'earlier' && known.code === machine?.code;
  return wasKnown || machine?.hadMajority === true ? 'earlier' : undefined;
};
