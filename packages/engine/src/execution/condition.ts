/**
 * The condition of a replica: whether its state can be trusted, and what it waits for if not. This is a pure state
 * machine; `ReplicaCondition` runs it. The replica votes in every condition.
 *
 *                 sign of damage               damage found
 *   trusted ────────────────────▶ unchecked ────────────────▶ damaged ── rebuilt ──▶ trusted
 *    │   ▲ ◀────── none found ────────┘                          │
 *    ▼   │ agrees again                                          │ its own checkpoints and log do not suffice
 *   differing                                                    ▼
 *                     stop ──▶ loading ── another node's checkpoint is loaded ──▶ trusted
 *   any condition ──┤             ▲ │
 *                     stop ──▶ waiting ─┴─ the operator keeps this state ───────▶ trusted
 *
 * condition.test.ts explores it with three replicas: from every state, a majority gets back to `trusted` by itself, or
 * `waysOut` names what the operator has to do.
 */

export interface Condition {
  /**
   * A replica that is `trusted`, `unchecked` or `differing` serves calls. In the other conditions, it executes nothing
   * and answers nothing.
   */
  readonly kind: 'trusted' | 'unchecked' | 'differing' | 'damaged' | 'loading' | 'waiting';
  /** Whether a comparison has shown that a majority of the replicas has a different state than this one. */
  readonly isOutvoted: boolean;
  /**
   * The node whose state the operator has chosen. This replica then accepts checkpoints only from that node. 0 means
   * that any node may send one.
   */
  readonly source: number;
  /**
   * How far the state on this node's own disk can be trusted.
   *
   * - `sound`: a restart may load the state from the disk.
   * - `suspect`: the disk may hold the state that differs from the other replicas. The operator can overrule that.
   * - `unloaded`: the disk is suspect, and for that reason the node did not load the machines when it started.
   * - `lost`: the replica has lost its state through damage, and has not got the state back yet.
   */
  readonly disk: 'sound' | 'suspect' | 'unloaded' | 'lost';
}

export type ConditionEvent =
  /**
   * A comparison of the replicas has ended. `isOutvoted` says whether a majority has a different state than this one.
   */
  | { readonly kind: 'compared'; readonly isOutvoted: boolean }
  /** An error or a checkpoint suggests that a machine's files are damaged. */
  | { readonly kind: 'sign' }
  | { readonly kind: 'examined'; readonly isDamaged: boolean }
  /** The rebuild of a damaged machine from this node's own disk has ended, with or without success. */
  | { readonly kind: 'rebuilt'; readonly succeeded: boolean }
  /**
   * Execution stops, and the condition becomes `next`. The event's `disk` applies only if it is worse than the present
   * value.
   */
  | { readonly kind: 'stop'; readonly next: 'loading' | 'waiting'; readonly disk: Condition['disk'] }
  /** The operator has decided that this replica must load the state of the node `source`. */
  | { readonly kind: 'reload'; readonly source: number }
  /** The operator has chosen the state of this node. */
  | { readonly kind: 'keep' }
  /** A replica with a sound disk was waiting to load another node's state, and the reason for that has gone away. */
  | { readonly kind: 'resume' }
  /**
   * The machines have loaded a checkpoint. `isLater` says that the checkpoint is newer than all suspect state on the
   * disk.
   */
  | { readonly kind: 'restored'; readonly isLater: boolean };

export const TRUSTED: Condition = { kind: 'trusted', isOutvoted: false, source: 0, disk: 'sound' };

const DISKS: readonly Condition['disk'][] = ['sound', 'suspect', 'unloaded', 'lost'];

const worse = (a: Condition['disk'], b: Condition['disk']): Condition['disk'] =>
  DISKS.indexOf(a) > DISKS.indexOf(b) ? a : b;

const serving = (now: Condition): Condition => ({ ...now, kind: now.isOutvoted ? 'differing' : 'trusted' });

export const serves = ({ kind }: Condition): boolean =>
  kind === 'trusted' || kind === 'unchecked' || kind === 'differing';

/**
 * Whether this node's checkpoints may hold a state that differs from the other replicas. A check of the files for
 * damage would not reveal that.
 */
export const isSuspect = ({ isOutvoted, disk }: Condition): boolean =>
  isOutvoted || disk === 'suspect' || disk === 'unloaded';

type Transitions = {
  readonly [K in ConditionEvent['kind']]: (
    now: Condition,
    event: Extract<ConditionEvent, { readonly kind: K }>,
  ) => Condition;
};

const TRANSITIONS: Transitions = {
  compared: (now, { isOutvoted }) =>
    now.kind === 'trusted' || now.kind === 'differing'
      ? serving({ ...now, isOutvoted })
      : { ...now, isOutvoted },
  sign: (now) => (serves(now) ? { ...now, kind: 'unchecked' } : now),
  examined: (now, { isDamaged }) => {
    if (now.kind !== 'unchecked') return now;
    return isDamaged ? { ...now, kind: 'damaged', disk: 'lost' } : serving(now);
  },
  rebuilt: (now, { succeeded }) => {
    if (now.kind !== 'damaged') return now;
    return succeeded ? serving({ ...now, disk: 'sound' }) : { ...now, kind: 'loading' };
  },
  stop: (now, event) => {
    const disk = worse(now.disk, event.disk);
    // A replica that has lost its state always goes to `loading`, since waiting for an operator cannot bring the state
    // back.
    return { ...now, kind: disk === 'lost' ? 'loading' : event.next, disk };
  },
  reload: (now, { source }) => ({ ...now, kind: 'loading', source, disk: worse(now.disk, 'suspect') }),
  keep: (now) => (now.disk === 'lost' ? now : TRUSTED),
  resume: (now) => (now.kind === 'loading' && now.disk === 'sound' ? serving(now) : now),
  restored: (now, { isLater }) => {
    // A replica in `waiting` stays there. It may load a checkpoint so that it can vote, but that does not remove the
    // cause of its wait.
    const waits = now.kind === 'waiting';
    if (!isLater && now.disk !== 'sound')
      return { ...now, kind: waits ? 'waiting' : 'loading', disk: 'suspect' };
    const next = { ...now, source: 0, disk: 'sound' } as const;
    return waits ? next : serving(next);
  },
};

/** Returns the condition after an event. An event that does not apply to the present condition changes nothing. */
export const conditionAfter = (now: Condition, event: ConditionEvent): Condition =>
  (TRANSITIONS[event.kind] as (now: Condition, event: ConditionEvent) => Condition)(now, event);

export type WayOut = 'choose a state' | 'restore a backup';

/**
 * Returns what the operator can do if no other node sends its state, the least drastic step first. An empty list means
 * that the replica needs no operator.
 */
export const waysOut = ({ kind, source, disk }: Condition): readonly WayOut[] => {
  if (kind !== 'loading' && kind !== 'waiting') return [];
  if (disk !== 'lost') return ['choose a state'];
  return source === 0 ? ['restore a backup'] : ['choose a state', 'restore a backup'];
};
