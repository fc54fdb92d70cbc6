/** What a node does for a backup that it or one of its peers is making: it makes checkpoints, and lets them be read. */

import { COPY_BYTES, readExactly, withFile, type CheckpointStore, type Pin } from '@gaios/checkpoint';
import { TIMEOUTS } from '@gaios/checkpoint/internal';
import { GaiosError, type Clock, type Timer } from '@gaios/sm-base';
import { BY_PROGRESS, type CheckpointInfo, type CheckpointOptions } from '@gaios/engine/internal';
import type { BackupAnswer, BackupRequest, PauseMessages } from './requests.ts';
import type { NodeStatus } from '../api/node-types.ts';
import type { Examine } from './examination.ts';
import { sourceGroups } from './ports.ts';

export interface BackupResponderParts {
  readonly nodeId: number;
  readonly clock: Pick<Clock, 'setTimer' | 'monotonicMs'>;
  readonly isUp: (nodeId: number) => boolean;
  readonly status: () => NodeStatus;
  readonly checkpoint: (groupIdx: number, options: CheckpointOptions) => Promise<CheckpointInfo>;
  readonly pauseMessages: PauseMessages;
  /** Examines the databases in a checkpoint. It is undefined if the checkpoints are not in real files. */
  readonly examine: Examine | undefined;
  /** `store` throws if this node keeps no checkpoints; `checkSound` rejects if its state differs. */
  readonly checkpoints: {
    readonly store: CheckpointStore;
    checkSound(groupIdx: number, instanceId: number): Promise<void>;
  };
}

/** A hold of the node `by` (0: it has not said). It lapses at `untilMs`, or when that node is down. */
interface Held {
  readonly by: number;
  readonly pin: Pin;
  readonly isRead: boolean;
  untilMs: number;
}

export class BackupResponder {
  readonly #parts: BackupResponderParts;
  readonly #isBackingUp: () => boolean;
  readonly #making = new Set<BackupRequest>();
  /** The checkpoints that a backup is reading or is yet to read, by node, group and id. */
  readonly #held = new Map<string, Held>();
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(parts: BackupResponderParts, isBackingUp: () => boolean) {
    this.#parts = parts;
    this.#isBackingUp = isBackingUp;
  }

  async answer(request: BackupRequest, timeoutMs: number, signal?: AbortSignal): Promise<BackupAnswer> {
    const { status, checkpoints, pauseMessages } = this.#parts;
    const { groupIdx, step, by = 0, id = '', forMs = 0, file = 0, offset = 0 } = request;
    if (step === 'groups') {
      const making = Array.from(this.#making, (each) => each.groupIdx);
      return { groups: sourceGroups(status()), isBackingUp: this.#isBackingUp(), making };
    }
    if (step === 'pause') return { mark: await pauseMessages(groupIdx, { id, forMs }, { timeoutMs }) };
    if (step === 'make') return { made: await this.#make(request, timeoutMs, signal) };
    if (step === 'close') this.#release(`${by}/${groupIdx}/${id}`);
    // A reader renews its hold by reading, so that a backup that hangs does not hold up purges.
    if (step === 'renew')
      for (const held of this.#held.values())
        if (held.by === by && !held.isRead) held.untilMs = this.#lapseMs;
    if (step === 'close' || step === 'renew') return {};
    if (step === 'open') return this.#open(request, signal);
    const stored = this.#hold(request, true).checkpoint;
    const wanted = stored.manifest.files[file];
    if (step !== 'read' || wanted === undefined || !(offset >= 0 && offset < wanted.size))
      throw new GaiosError('INVALID_ARGUMENT', 'the node does not understand the request for a backup');
    const bytes = new Uint8Array(Math.min(COPY_BYTES, wanted.size - offset));
    await withFile(checkpoints.store.open(stored, wanted), (open) => readExactly(open, bytes, offset));
    return { bytes };
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const key of this.#held.keys()) this.#release(key);
  }

  async #open(request: BackupRequest, signal?: AbortSignal): Promise<BackupAnswer> {
    const { groupIdx, id = '', examine: examines = false } = request;
    const { checkpoints, examine } = this.#parts;
    // This pin has no time limit, since the checks may take long.
    const pin = checkpoints.store.pin(groupIdx, id);
    try {
      const { folder, manifest, sealed } = pin.checkpoint;
      await checkpoints.checkSound(groupIdx, manifest.instanceId);
      const examined = examines ? await examine?.(folder, manifest, signal) : undefined;
      this.#hold(request, true);
      return { bytes: sealed, examined: examined ?? {} };
    } finally {
      pin.release();
    }
  }

  async #make(request: BackupRequest, timeoutMs: number, signal?: AbortSignal): Promise<CheckpointInfo> {
    const { groupIdx, idleMs } = request;
    const options = {
      timeoutMs: idleMs ?? Math.ceil(timeoutMs),
      signal,
      [BY_PROGRESS]: idleMs !== undefined,
    };
    this.#making.add(request);
    const made = await this.#parts.checkpoint(groupIdx, options).finally(() => this.#making.delete(request));
    const { by = 0 } = request;
    // A backup makes all checkpoints before it copies the first, and a busy group makes newer ones meanwhile.
    for (const [key, { isRead }] of this.#held)
      if (!isRead && key.startsWith(`${by}/${groupIdx}/`)) this.#release(key);
    const isStored = this.#parts.checkpoints.store.get(groupIdx, made.id) !== undefined;
    if (isStored && !this.#held.has(`${by}/${groupIdx}/${made.id}`))
      this.#hold({ ...request, id: made.id }, false);
    return made;
  }

  #hold({ by = 0, groupIdx, id = '' }: BackupRequest, isRead: boolean): Pin {
    const holder = isRead ? 'reader' : 'backup';
    const pin = this.#parts.checkpoints.store.pin(groupIdx, id, { holder, ...(by !== 0 && { nodeId: by }) });
    const key = `${by}/${groupIdx}/${id}`;
    this.#release(key);
    if (this.#isClosed) pin.release();
    else this.#held.set(key, { by, pin, isRead, untilMs: this.#lapseMs });
    if (this.#timer === undefined) this.#releaseLapsed();
    return pin;
  }

  get #lapseMs(): number {
    return this.#parts.clock.monotonicMs() + TIMEOUTS.backupHoldMs;
  }

  #releaseLapsed(): void {
    const { clock, nodeId, isUp } = this.#parts;
    for (const [key, { by, untilMs }] of this.#held)
      if (clock.monotonicMs() >= untilMs || (by !== 0 && by !== nodeId && !isUp(by))) this.#release(key);
    this.#timer =
      this.#held.size === 0 ? undefined : clock.setTimer(TIMEOUTS.pollMs, () => this.#releaseLapsed());
  }

  #release(key: string): void {
    this.#held.get(key)?.pin.release();
    this.#held.delete(key);
  }
}
