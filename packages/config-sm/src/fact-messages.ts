/**
 * The messages by which nodes ask each other for their positions in a group's log (`GroupFacts`). They are sent only
 * while a change or a duty is under way or a console is open, so idle groups send none. The authenticated connection
 * identifies the sender and its disk.
 */

export interface FactMessageMap {
  /**
   * Asks for the receiver's position in the group's log. `version` is the newest configuration that the sender has
   * executed.
   */
  AskForFacts: { readonly groupIdx: number; readonly gid: number; readonly version: number };
  Facts: {
    readonly groupIdx: number;
    readonly gid: number;
    /** The leader that the sender follows, or 0 if it knows none. */
    readonly leader: number;
    readonly chosenUpTo: number;
    readonly executedUpTo: number;
    /** If the sender leads: the members that have fortified it, including itself. */
    readonly fortifiers: readonly number[];
    /** The sender's configuration, encoded. Empty if it is not newer than the version in the request. */
    readonly configuration: Uint8Array;
    /**
     * The progress of the checkpoints that the sender is receiving or loading. It covers all groups, since a group may
     * have to wait for the others.
     */
    readonly bytesDone?: number | undefined;
    readonly bytesTotal?: number | undefined;
    /** A counter that grows while the sender loads checkpoints, for work that does not show in `bytesDone`. */
    readonly loadSteps?: number | undefined;
    /**
     * Set if the sender's replica is stalled by its own code: the instance up to which it has stored the log as chosen.
     * Only with `discover`.
     */
    readonly storedUpTo?: number | undefined;
    /** Set if the sender executes no new instances, so that it would resign at once as leader. */
    readonly cannotLead?: true | undefined;
  };
}

export type FactMessageKind = keyof FactMessageMap;
export type FactMessageOf<K extends FactMessageKind> = { readonly kind: K } & FactMessageMap[K];
export type FactMessage = { [K in FactMessageKind]: FactMessageOf<K> }[FactMessageKind];
