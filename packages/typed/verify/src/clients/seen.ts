/** What the clients have seen of one group. */

import type { Lock, MapEntry } from '@gaios/recipes';
import type { Outcome } from '@gaios/sm-base';

/** A call with an id, which its argument carries into the log. */
export interface CommandSeen {
  readonly id: number;
  /** Undefined if its caller has died. */
  end?: { readonly result: unknown } | { readonly outcome: Outcome };
}

/** The version that a `set` got is read from the log. */
export type MapCall =
  | { readonly kind: 'get'; readonly entry: MapEntry<number> | undefined }
  | { readonly kind: 'set'; readonly id: number; readonly ifVersion: number | undefined }
  | { readonly kind: 'delete'; readonly existed: boolean | undefined };

export interface MapCallSeen {
  readonly key: string;
  operation: MapCall;
  readonly calledAt: number;
  /** Infinity while the outcome is unknown. */
  returnedAt: number;
}

export interface WatchSeen {
  readonly prefix: string;
  /** The number in the cursor that it was given. */
  readonly after: number;
  readonly events: { readonly number: number; readonly event: unknown }[];
}

/** One client, from its connection to its end. */
export interface IncarnationSeen {
  readonly name: string;
  readonly subject: string;
  readonly tickets: Set<string>;
  /** `died` also if it could not close in good time. */
  end?: 'died' | undefined;
  /** The number of operations in the log when it had closed. */
  closedAfter?: number;
  /** The ephemeral key that it was told it has. */
  key?: string;
}

export class Seen {
  readonly incarnations = new Map<object, IncarnationSeen>();
  /** The attempts that workers have got, as `id/attempt`. */
  readonly attempts = new Set<string>();
  readonly commands: CommandSeen[] = [];
  readonly mapCalls: MapCallSeen[] = [];
  /** What increments and reads have returned of the keys under `count/`. */
  readonly counters: MapEntry<number>[] = [];
  readonly watches: WatchSeen[] = [];
  /** The locks that have not yet said that they are lost. Those of dead and paused clients are among them. */
  readonly locks = new Map<Lock, string>();
  /** The version of each key that any client saw last. */
  readonly versions = new Map<string, number>();
  /** The cursor that any watcher got last. */
  cursor: string | undefined;

  incarnationOf(ticket: string | undefined): IncarnationSeen | undefined {
    return [...this.incarnations.values()].find(({ tickets }) => tickets.has(ticket ?? ''));
  }
}
