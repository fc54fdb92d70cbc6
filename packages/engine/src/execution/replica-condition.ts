/**
 * Holds the condition of a replica (condition.ts), and is the only code that changes it. It stops and resumes execution
 * to match the condition, and reports each stop to the group's checkpoints.
 */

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
  /**
   * Is called after each stop of execution. If `distrusts` is true, the state on disk from before `instanceId` must not
   * be used again.
   */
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

  /**
   * What the operator should do about a replica that is `damaged` or `loading`. For a `waiting` replica, the message
   * about its fork has the advice.
   */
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
   * Applies an event that stops execution before `instanceId`. No operation may be under way. If `error` is given, this
   * halts the executor, and callers get the error as the reason. Omit it if the executor has already stopped by itself.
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

  /**
   * Updates the condition after the executor has loaded a checkpoint. Halts execution again if the checkpoint is too
   * old to replace the suspect state, which can happen if its transfer began before the stop.
   */
  restored(): void {
    const { executor } = this.#group;
    const { instanceId = 0, error = new GaiosError('REPLICA_DIFFERS') } = this.#distrust ?? {};
    this.handle({ kind: 'restored', isLater: executor.executedUpTo >= instanceId });
    if (this.#now.kind === 'loading') executor.halt(instanceId, error, 'checkpoint');
  }
}
