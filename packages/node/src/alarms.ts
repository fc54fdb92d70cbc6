/** `node.onAlarm`: runs the alarms of a `KeyedStateMachine` in each group of which the node is the master. */

import type { CleanUp, KeyedHandle, StateMachineHandle, Timing } from '@gaios/handles/internal';
import type { NodeApi } from '@gaios/operations/internal';
import { SparseLog, type MasterTask } from '@gaios/services/internal';
import { GaiosError, type Logger } from '@gaios/sm-base';
import { GroupAlarms, type AlarmFunction } from '@gaios/sm-keyed/internal';

/** The options of `node.onAlarm`. */
export interface AlarmOptions {
  /** How long one call may take, ms. It then counts as failed, and its signal aborts. Default 30,000. */
  readonly timeoutMs?: number | undefined;
}

/** The part of `Node` that the alarms use. */
interface Node extends Pick<NodeApi, 'read' | 'isMaster' | 'waitFor'> {
  readonly timing: Timing;
  stateMachine(smId: number, options: { readonly key: string }): StateMachineHandle;
  keyed(smId: number, key: string): KeyedHandle;
  whileMaster(task: MasterTask): () => void;
  onClose(cleanUp: CleanUp): () => void;
}

const TIMEOUT_MS = 30_000;
/** A master that hands its group over waits five seconds for its tasks. Calls may use this much of that time, ms. */
const HAND_OVER_MS = 4_000;
/** A timer with a longer delay fires at once. */
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

const invalid = (detail: string): GaiosError => new GaiosError('INVALID_ARGUMENT', `onAlarm: ${detail}`);

export class NodeAlarms {
  readonly #node: Node;
  readonly #keyedIds: ReadonlySet<number>;
  readonly #telemetry: Logger;
  readonly #registered = new Map<number, () => void>();

  constructor(node: Node, keyedIds: ReadonlySet<number>, telemetry: Logger) {
    this.#node = node;
    this.#keyedIds = keyedIds;
    this.#telemetry = telemetry;
  }

  /** @throws GaiosError INVALID_ARGUMENT, MASTER_NOT_USED */
  add(smId: number, run: AlarmFunction, { timeoutMs = TIMEOUT_MS, ...others }: AlarmOptions): () => void {
    if (typeof smId !== 'number' || typeof run !== 'function')
      throw invalid('pass an smId and a function, as in onAlarm(1, async (key, handle) => { … })');
    if (!this.#keyedIds.has(smId)) throw invalid(`group 0 has no KeyedStateMachine with the smId ${smId}`);
    if (this.#registered.has(smId))
      throw invalid(`state machine ${smId} has a function for its alarms already`);
    if (Object.keys(others).length > 0) throw invalid('the only option is timeoutMs');
    if (!(typeof timeoutMs === 'number' && timeoutMs >= 1 && timeoutMs <= TIMEOUT_MAX_MS))
      throw invalid(`timeoutMs must be a number from 1 to ${TIMEOUT_MAX_MS}`);
    const stop = this.#watch(smId, run, timeoutMs);
    this.#registered.set(smId, stop);
    return () => {
      if (this.#registered.get(smId) === stop) this.#registered.delete(smId);
      stop();
    };
  }

  #watch(smId: number, run: AlarmFunction, timeoutMs: number): () => void {
    const node = this.#node;
    const { clock } = node.timing;
    const log = new SparseLog({ clock, telemetry: this.#telemetry });
    const groups = new Map<number, GroupAlarms>();
    const stop = node.whileMaster(async (master) => {
      const { groupIdx, signal: mastership } = master;
      const here = { consistency: 'local', allSlots: true, signal: mastership } as const;
      const alarms = new GroupAlarms({
        ...master,
        clock,
        timeoutMs,
        run,
        readHere: (query) => node.read(groupIdx, smId, query, here),
        // This does not use the event `executed`, because the program may remove all listeners of its node.
        waitFor: (executedUpTo) =>
          node.waitFor({ groupIdx, executedUpTo }, { signal: mastership, timeoutMs: TIMEOUT_MAX_MS }),
        readOwner: (query, signal) => node.stateMachine(smId, { key: query.alarmOf }).read(query, { signal }),
        handleOf: (key) => node.keyed(smId, key),
        failed: (key, error) =>
          log.write('error', 'an alarm has failed, and will be tried again', () => ({
            groupIdx,
            smId,
            key,
            error,
          })),
      });
      groups.set(groupIdx, alarms);
      await alarms.run();
      await alarms.finish(this.#isMaster(groupIdx) ? HAND_OVER_MS : 0);
      groups.delete(groupIdx);
    });
    const end = async (graceMs: number): Promise<void> => {
      stop();
      await Promise.all(Array.from(groups.values(), (alarms) => alarms.finish(graceMs)));
    };
    const offClose = node.onClose((leftMs) => end(leftMs / 2));
    return () => {
      offClose();
      void end(0);
    };
  }

  /** `isMaster` throws if the node no longer runs the group. */
  #isMaster(groupIdx: number): boolean {
    try {
      return this.#node.isMaster(groupIdx);
    } catch {
      return false;
    }
  }
}
