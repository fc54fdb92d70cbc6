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
  /** `trusted`, `unchecked` and `differing` serve. The others execute and answer nothing. */
  readonly kind: 'trusted' | 'unchecked' | 'differing' | 'damaged' | 'loading' | 'waiting';
  /** A majority has another state. */
  readonly isOutvoted: boolean;
  /** The only node whose checkpoints are taken, because the operator has chosen it. 0: any node. */
  readonly source: number;
  /**
   * What this node's own disk is good for.
   *
   * - `sound`: a restart may begin with it.
   * - `suspect`: it may hold the state in which this replica differs. The operator can overrule that.
   * - `unloaded`: it is suspect, and the start has left the machines empty for that reason.
   * - `lost`: damage has cost the replica its state, and it has not got that back.
   */
  readonly disk: 'sound' | 'suspect' | 'unloaded' | 'lost';
}

export type ConditionEvent =
  /** A comparison has found that a majority has another state, or that this is no longer so. */
  | { readonly kind: 'compared'; readonly isOutvoted: boolean }
  /** An error or a checkpoint suggests that a machine's files are damaged. */
  | { readonly kind: 'sign' }
  | { readonly kind: 'examined'; readonly isDamaged: boolean }
  /** The damaged machine has its state back, or cannot get it from this disk. */
  | { readonly kind: 'rebuilt'; readonly succeeded: boolean }
  /** Execution stops. `disk` can only get worse by this. */
  | { readonly kind: 'stop'; readonly next: 'loading' | 'waiting'; readonly disk: Condition['disk'] }
  /** The operator has chosen the state of that node. */
  | { readonly kind: 'reload'; readonly source: number }
  /** The operator has chosen the state of this node. */
  | { readonly kind: 'keep' }
  /** The reason for which a replica with a sound disk was to load another state is gone. */
  | { readonly kind: 'resume' }
  /** The machines have loaded a checkpoint. `isLater`: it is later than all that is suspect on the disk. */
  | { readonly kind: 'restored'; readonly isLater: boolean };

export const TRUSTED: Condition = { kind: 'trusted', isOutvoted: false, source: 0, disk: 'sound' };

const DISKS: readonly Condition['disk'][] = ['sound', 'suspect', 'unloaded', 'lost'];

const worse = (a: Condition['disk'], b: Condition['disk']): Condition['disk'] =>
  DISKS.indexOf(a) > DISKS.indexOf(b) ? a : b;

const serving = (now: Condition): Condition => ({ ...now, kind: now.isOutvoted ? 'differing' : 'trusted' });

export const serves = ({ kind }: Condition): boolean =>
  kind === 'trusted' || kind === 'unchecked' || kind === 'differing';

/** Whether the checkpoints of this node may be wrong in a way that no examination would show. */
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
    // No operator can give a replica its lost state back.
    return { ...now, kind: disk === 'lost' ? 'loading' : event.next, disk };
  },
  reload: (now, { source }) => ({ ...now, kind: 'loading', source, disk: worse(now.disk, 'suspect') }),
  keep: (now) => (now.disk === 'lost' ? now : TRUSTED),
  resume: (now) => (now.kind === 'loading' && now.disk === 'sound' ? serving(now) : now),
  restored: (now, { isLater }) => {
    // A replica that waits may load a checkpoint so that it can vote. The cause of its wait is still there.
    const waits = now.kind === 'waiting';
    if (!isLater && now.disk !== 'sound')
      return { ...now, kind: waits ? 'waiting' : 'loading', disk: 'suspect' };
    const next = { ...now, source: 0, disk: 'sound' } as const;
    return waits ? next : serving(next);
  },
};

/** An event that does not apply to the condition changes nothing. */
export const conditionAfter = (now: Condition, event: ConditionEvent): Condition =>
  (TRANSITIONS[event.kind] as (now: Condition, event: ConditionEvent) => Condition)(now, event);

export type WayOut = 'choose a state' | 'restore a backup';

/** What the operator has to do if no other node helps, the mildest first. Empty: the replica needs nobody. */
export const waysOut = ({ kind, source, disk }: Condition): readonly WayOut[] => {
  if (kind !== 'loading' && kind !== 'waiting') return [];
  if (disk !== 'lost') return ['choose a state'];
  return source === 0 ? ['restore a backup'] : ['choose a state', 'restore a backup'];
};
