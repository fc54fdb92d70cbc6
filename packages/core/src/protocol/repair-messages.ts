/**
 * The messages with which a node fetches from a peer the chosen values that are damaged on its own disk. Replicas never
 * see these messages, so they cause no learning, acceptance or promise. A fetched value must match the checksum that is
 * still stored in the damaged row.
 */

import type { Ballot } from './ballot.ts';
import type { InstanceValue } from './messages.ts';

export interface RowMessageMap {
  /** Asks for the chosen values from `from` to `to`. The answer holds as many as fit. */
  AskForRows: {
    readonly groupIdx: number;
    readonly life: number;
    readonly gid: number;
    readonly from: number;
    readonly to: number;
    /**
     * A ballot at which `from` was chosen; 0: not given. Any node that has accepted that instance at this ballot or a
     * higher one has the same value (rule 3). It may not know that the instance is chosen; perhaps only the asking node
     * does.
     */
    readonly ballot: Ballot;
  };
  Rows: {
    readonly groupIdx: number;
    readonly life: number;
    readonly gid: number;
    /** The `from` of the `AskForRows` that this message answers. */
    readonly from: number;
    /** The sender has no instance below this one. */
    readonly minChosen: number;
    /** The values in order of instance, beginning with `from`. The list is empty if the sender has none of them. */
    readonly entries: readonly InstanceValue[];
  };
}

export type RowMessageKind = keyof RowMessageMap;
export type RowMessageOf<K extends RowMessageKind> = { readonly kind: K } & RowMessageMap[K];
export type RowMessage = { [K in RowMessageKind]: RowMessageOf<K> }[RowMessageKind];
