/**
 * Messages by which nodes ask each other how far they are (`GroupFacts`). They are sent only while a change or a duty
 * is under way or a console is open, so idle groups send none. The authenticated connection tells the sender and its disk.
 */

export interface FactMessageMap {
  /** Asks how far the receiver is. `version`: the newest configuration that the sender has executed. */
  AskForFacts: { readonly groupIdx: number; readonly gid: number; readonly version: number };
  Facts: {
    readonly groupIdx: number;
    readonly gid: number;
    /** 0: none is known. */
    readonly leader: number;
    readonly chosenUpTo: number;
    readonly executedUpTo: number;
    /** If the sender leads: the members that have fortified it, including itself. */
    readonly fortifiers: readonly number[];
    /** The sender's configuration, encoded. Empty if it is not newer than the version in the request. */
    readonly configuration: Uint8Array;
    /** Of the checkpoints that the sender is receiving or loading, in all groups, since groups take turns. */
    readonly bytesDone?: number | undefined;
    readonly bytesTotal?: number | undefined;
    /** Counts the work of those loads that does not show in `bytesDone`. */
    readonly loadSteps?: number | undefined;
    /** A replica that its code stalls has stored the log up to here as chosen. Only with `discover`. */
    readonly storedUpTo?: number | undefined;
    /** The sender executes nothing new, so it would resign at once as leader. */
    readonly cannotLead?: true | undefined;
  };
}

export type FactMessageKind = keyof FactMessageMap;
export type FactMessageOf<K extends FactMessageKind> = { readonly kind: K } & FactMessageMap[K];
export type FactMessage = { [K in FactMessageKind]: FactMessageOf<K> }[FactMessageKind];
