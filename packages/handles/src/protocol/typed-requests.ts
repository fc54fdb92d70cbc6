/** The data in the requests that nodes and operators make of typed machines. Any node may forward these requests. */

import type { MachineTarget } from './service.ts';

export interface DeadLetter {
  /** Unique within the machine and its group. */
  readonly id: number;
  readonly kind: 'timer' | 'effect' | 'continuation' | 'message';
  /** The name of the member. */
  readonly name: string;
  /** The key of the timer, or the id of the effect or message. */
  readonly key: string;
  readonly payload: unknown;
  /** The outcome that the continuation should have received. */
  readonly outcome?: unknown;
  /** The agreed time at which it became a dead letter. */
  readonly failedMs: number;
}

/** What an operator's entry has done to the dead letters that it names. */
export interface DeadLettersResult {
  /** Retried with success, or dropped. */
  readonly removed: readonly number[];
  /** Retried, and still dead letters. */
  readonly failed: readonly number[];
}

export interface MessageInDoubt {
  readonly id: string;
  /** The name of the sender's member. */
  readonly name: string;
  readonly payload: unknown;
}

/** The receiver must have reached `version`: that of the sender if both are the same machine, and else 0. */
export type Message = readonly [id: string, name: string, payload: Uint8Array, version: number];

/** In the receiver's log: the first messages of a channel whose outcomes the sender does not have yet. */
export interface DeliveryEntry {
  readonly kind: 'delivery';
  /** A group index that is used again has another `life`. */
  readonly from: MachineTarget & { readonly life: number };
  /** The id of the last message whose outcome the sender has; '' if there is none. */
  readonly previous: string;
  /** The number of the first message in its channel. It is only shown to operators. */
  readonly number: number;
  readonly messages: readonly Message[];
}

/** The last message that a receiver has executed. */
export interface LastReceived {
  readonly id: string;
  readonly number: number;
}

/** The encoded outcomes of the first messages, of which there may be none; or else the delivery does not fit. */
export type Receipt =
  | { readonly outcomes: readonly Uint8Array[]; readonly isPaused?: true }
  | { readonly mismatch: LastReceived };

/** The fingerprint stands for the name of the command and for its argument as the caller gave it, before the schema. */
export type Idempotency = readonly [key: string, fingerprint: string];

/** What a switch would do to a machine in one group. */
export interface SwitchTrial {
  /** The version in force; 0 if no strict class is. */
  readonly version: number;
  /** How many migrations the group has run. */
  readonly migrations: number;
  /** Why the switch would be void. */
  readonly error?: string;
  /** Why it would be void unless an operator has confirmed it. */
  readonly needsConfirmation?: string;
  /** If the only such reason is that steps of the schema have run here with another text: the first, counted from 1. */
  readonly changedStep?: number;
  /** With `skipsMigrations`: there are migrations to run on existing data. */
  readonly needsTrial?: true;
  /** With `error`: a process has ended during the trial. The numbers above are unknown. */
  readonly isInterrupted?: true;
  readonly cost?: MigrationCost;
}

export interface MigrationCost {
  readonly durationMs: number;
  readonly memoryBytes: number;
}

export interface Skip {
  /** That of the entry. */
  readonly nonce: string;
  /** The number of the handler within the entry. */
  readonly handler: number;
  /** Further calls of the same member fail, too: from this number on within the entry, and in all later entries. */
  readonly refusesFrom?: number | undefined;
}
