/** The options and the results of a comparison of two versions (`gaios log replay --against`). */

import type { Command, Operation, Outcome, Replay, ReplayOptions } from '@gaios/backups/restore/internal';
import type { Probe } from '../log/probe.ts';
import type { MachinesModule } from '../module/types.ts';
import type { Coverage } from './coverage.ts';

export type Pair<T> = readonly [T, T];

export interface CompareOptions extends ReplayOptions {
  readonly modules: Pair<MachinesModule>;
  /** What is compared in place of the state, unless the second module has a strict class. */
  readonly probe: Probe | undefined;
  /** The time for comparing states: at first, and in addition for each command. */
  readonly budget: { readonly firstMs: number; readonly commandMs: number };
  /** Other operations than those of the log. If one throws in both versions, the comparison ends there. */
  readonly operations?: (first: Replay) => AsyncIterable<Operation>;
  /** Called before the first command. */
  readonly atStart?: (replays: Pair<Replay>, smIds: readonly number[]) => void;
  /** Called after the last command, unless the versions differ. */
  readonly atEnd?: (replays: Pair<Replay>, smIds: readonly number[]) => Promise<Difference | undefined>;
}

export type Difference =
  | { readonly kind: 'result'; readonly outcomes: Pair<Outcome> }
  /** As JSON. The two are equal if the difference is in what `state` does not show, which `aspect` may name. */
  | { readonly kind: 'state'; readonly smId: number; readonly states: Pair<string>; readonly aspect?: string }
  /** A handler throws under a new release, and did not before. */
  | { readonly kind: 'failure'; readonly smId: number; readonly name: string; readonly message: string }
  /** No command is at fault. `sides`: two named values as JSON. */
  | {
      readonly kind: 'upgrade';
      readonly smId: number;
      readonly message: string;
      readonly sides?: Pair<readonly [name: string, json: string]>;
    };

export interface Compared {
  readonly startsAfter: number;
  /** How many commands were executed, and after how many of them the states were compared. */
  readonly commands: number;
  readonly comparisons: number;
  /** The number of commands after which the states were last seen to be equal. */
  readonly equalAfter: number;
  readonly difference?: Difference;
  /** Absent if the states differ before the first command, or after the last. */
  readonly command?: Command;
  /** Whether the machine of that command is strict in the second module. */
  readonly isStrict?: boolean;
  /** That command has run on a later state than the one that it had in the log. */
  readonly isOutOfPlace?: boolean;
  /** By machine, how many commands it had. */
  readonly commandsOf: ReadonlyMap<number, number>;
}

export interface GroupCheckOptions extends CompareOptions {
  /** Whether the user has chosen where to begin. */
  readonly hasFrom: boolean;
  readonly coverage: Coverage;
  /** Whether both modules import a file that declares a class of this name. Each of them has its own copy. */
  readonly sharesClass?: ((name: string) => boolean) | undefined;
}

export interface ReplayPosition {
  readonly groupIdx: number;
  /** The last instance that was executed. */
  readonly instanceId: number;
  readonly nowMs: number;
}
