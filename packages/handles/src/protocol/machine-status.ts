/** What `status()` shows of a typed machine in one group. Any node may pass it on, so the types are below typed machines. */

export interface MachineStatus {
  readonly smId: number;
  /** The name of its class. */
  readonly name: string;
  /** Its `static smName`, if it has one. */
  readonly smName?: string;
  /** The version of the class that is in force, or the number of the release; 0 for a typed machine that was never called. */
  readonly version: number;
  /** The release in force, and when this group switched to it, in ms since 1970. */
  readonly release?: { readonly hash: string; readonly label?: string; readonly atMs: number };
  /**
   * This group has yet to switch to the target with the number `to`. `error` says why its switch fails, and may quote the
   * data. With `needsConfirmation`, an operator can accept that.
   */
  readonly pendingSwitch?: {
    readonly to: number;
    readonly error?: string;
    readonly needsConfirmation?: true;
    /** A process has ended during the trial. Only `gaios machine upgrade` repeats that trial. */
    readonly isInterrupted?: true;
    /** The most time and extra memory that the trial of the migration took in any group. */
    readonly cost?: { readonly durationMs: number; readonly memoryBytes: number };
  };
  readonly sessions: number;
  readonly timers: number;
  /** Timers that should have fired more than a second ago, by this node's clock. Counted up to 10,000. */
  readonly timersOverdue: number;
  /** The events that the feed holds. */
  readonly events: number;
  /** The entries of the outbox. */
  readonly effects: number;
  /** The messages that it has sent, and whose outcomes it does not have yet. */
  readonly messages: number;
  /** Only at the leader, while deliveries fail: the longest time for which a receiver has taken no message, ms. */
  readonly messagesBlockedMs?: number;
  /** Whether its class has messages or internal commands. A backup pauses the deliveries to its group. */
  readonly hasMessages?: true;
  /** The receivers to which it sends nothing until an operator has decided. Absent if there are none. */
  readonly stoppedChannels?: readonly StoppedChannel[];
  /** Only at the leader: the other receivers that have taken no message for 30 seconds. Absent if there are none. */
  readonly stuckChannels?: readonly StuckChannel[];
  /** Timers and continuations that have failed, and wait for an operator. */
  readonly deadLetters: number;
  /** The members whose calls fail without running, because of `gaios machine skip --refuse`. Absent if there are none. */
  readonly refused?: readonly string[];
  /** Whether commands that add effects fail with BACKLOG_FULL. */
  readonly isBacklogFull: boolean;
  /** Only if the class has `previous`: the versions that this node has, oldest first. */
  readonly versions?: readonly number[];
  /** With `versions`: the oldest that this replica needs for its log. An older class can go once no replica needs it. */
  readonly oldestVersionNeeded?: number;
  /** If that version is no longer in force: the instance up to which this replica has to delete its log first. */
  readonly oldestVersionNeededUpTo?: number;
  /** This node has a later version than the one in force. */
  readonly upgrade?: PendingUpgrade;
  /** The handlers that have failed on this node since its start. */
  readonly failures?: readonly HandlerFailures[];
}

export interface PendingUpgrade {
  /** The next version. */
  readonly to: number;
  /** The voters that are down, or run code without this version. */
  readonly waitsFor: readonly number[];
  /** It waits for an operator, because of the option `holdUpgrades` on some voter, or of `static holdUpgrade`. */
  readonly isHeld: boolean;
  /** Only at the leader: another group, in which the migration cannot be tried at the moment. */
  readonly waitsForGroup?: number;
  /** Only at the leader: why the trial of the migration has failed, in this group or another. */
  readonly error?: string;
}

/** After a repair or a restore, the sender and the receiver disagree about which messages were executed. */
export interface StoppedChannel {
  /** The receiver. */
  readonly groupIdx: number;
  readonly smId: number;
  /** How many waiting messages the receiver may or may not have executed. */
  readonly inDoubt: number;
  /** How many messages the sender knows to have ended, and the number of the last one that the receiver has executed. */
  readonly concluded: number;
  readonly received: number;
}

export interface StuckChannel {
  /** The receiver. */
  readonly groupIdx: number;
  readonly smId: number;
  readonly waiting: number;
  /** That of the error of the last attempt. */
  readonly code: string;
}

export interface HandlerFailures {
  /** The name of the member. */
  readonly name: string;
  readonly count: number;
  /** Of the last failure. */
  readonly message: string;
  readonly stack: string;
  readonly wallMs: number;
}
