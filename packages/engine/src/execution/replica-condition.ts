/** The one owner of a replica's condition. It stops and resumes execution accordingly, and tells the checkpoints. */

import { GaiosError } from '@gaios/sm-base';
import {
  conditionAfter,
  serves,
  TRUSTED,
  waysOut,
  type Condition,
  type ConditionEvent,
  type WayOut,
} from './condition.ts';
import type { Executor } from './executor.ts';

interface ConditionedGroup {
  readonly groupIdx: number;
  readonly executor: Pick<Executor, 'halt' | 'resume' | 'executedUpTo'>;
}

export class ReplicaCondition {
  /** Called after each stop. `distrusts`: the state on the disk below this instance must not be used again. */
  onStop: (instanceId: number, distrusts: boolean) => void = () => {};
  readonly #group: ConditionedGroup;
  #now: Condition = TRUSTED;
  /** The last stop that has made the disk suspect. */
  #distrust: { readonly instanceId: number; readonly error: GaiosError | undefined } | undefined;

  constructor(group: ConditionedGroup) {
    this.#group = group;
  }

  get now(): Condition {
    return this.#now;
  }

  /** What to do about a replica that is damaged or loading. For a waiting one, the text of its fork says that. */
  get advice(): string | undefined {
    const { kind, source } = this.#now;
    if (kind === 'damaged') return 'The node is rebuilding the machine, and needs no help. Check its disk';
    if (kind !== 'loading') return undefined;
    const sender = source === 0 ? 'no node can' : `node ${source} cannot`;
    const texts: Record<WayOut, string> = {
      'choose a state': `If ${sender} send its state, choose the state to keep: \`gaios fork resolve --group ${this.#group.groupIdx} --keep NODE\``,
      'restore a backup': 'If no other node has the state, restore a backup (docs/backups.md)',
    };
    return waysOut(this.#now)
      .map((way) => texts[way])
      .join('. ');
  }

  /** Applies an event that does not stop the replica. */
  handle(event: ConditionEvent): void {
    const before = this.#now;
    this.#now = conditionAfter(before, event);
    if (this.#now.disk === 'sound') this.#distrust = undefined;
    if (!serves(before) && serves(this.#now)) this.#group.executor.resume();
  }

  /**
   * Applies an event that stops execution before this instance. No operation may be under way. Callers get `error` as
   * the reason; without it, the executor has stopped by itself.
   */
  stop(event: ConditionEvent, instanceId: number, error?: GaiosError): void {
    this.#now = conditionAfter(this.#now, event);
    if (serves(this.#now)) return;
    const distrusts =
      event.kind === 'reload' ||
      (event.kind === 'stop' && (event.disk === 'suspect' || event.disk === 'unloaded'));
    if (distrusts) this.#distrust = { instanceId, error };
    if (error !== undefined)
      this.#group.executor.halt(instanceId, error, this.#now.kind === 'waiting' ? 'operator' : 'checkpoint');
    this.onStop(instanceId, distrusts);
  }

  /** The executor has loaded a checkpoint, and goes on. A transfer that began before the stop may bring one that is too old. */
  restored(): void {
    const { executor } = this.#group;
    const { instanceId = 0, error = new GaiosError('REPLICA_DIFFERS') } = this.#distrust ?? {};
    this.handle({ kind: 'restored', isLater: executor.executedUpTo >= instanceId });
    if (this.#now.kind === 'loading') executor.halt(instanceId, error, 'checkpoint');
  }
}
