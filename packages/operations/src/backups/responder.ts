/** What a node does for a backup that it or one of its peers is making: it makes checkpoints, and lets them be read. */

import { COPY_BYTES, readExactly, withFile, type CheckpointStore, type Pin } from '@gaios/checkpoint';
import { GaiosError, type Clock, type Timer } from '@gaios/sm-base';
import { BY_PROGRESS, type CheckpointInfo, type CheckpointOptions } from '@gaios/engine/internal';
import type { BackupAnswer, BackupRequest, PauseMessages } from './requests.ts';
import type { NodeStatus } from '../api/node-types.ts';
import type { Examine } from './examination.ts';
import { sourceGroups } from './ports.ts';

export interface BackupResponderParts {
  readonly clock: Pick<Clock, 'setTimer'>;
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

/** A checkpoint of which nothing is read for this long may be deleted. Its reader may be dead. */
const SILENCE_MS = 120_000;

export class BackupResponder {
  readonly #parts: BackupResponderParts;
  readonly #isBackingUp: () => boolean;
  readonly #making = new Set<BackupRequest>();
  /** The checkpoints that are reserved or pinned for a backup, by group and id. */
  readonly #held = new Map<string, { readonly release: () => void; readonly timer: Timer }>();
  #isClosed = false;

  constructor(parts: BackupResponderParts, isBackingUp: () => boolean) {
    this.#parts = parts;
    this.#isBackingUp = isBackingUp;
  }

  async answer(request: BackupRequest, timeoutMs: number, signal?: AbortSignal): Promise<BackupAnswer> {
    const { status, checkpoints, pauseMessages } = this.#parts;
    const { groupIdx, step, id = '', forMs = 0, file = 0, offset = 0 } = request;
    if (step === 'groups') {
      const making = Array.from(this.#making, (each) => each.groupIdx);
      return { groups: sourceGroups(status()), isBackingUp: this.#isBackingUp(), making };
    }
    if (step === 'pause') return { mark: await pauseMessages(groupIdx, { id, forMs }, { timeoutMs }) };
    if (step === 'make') return { made: await this.#make(request, timeoutMs, signal) };
    if (step === 'close') {
      this.#release(`${groupIdx}/${id}`);
      return {};
    }
    if (step === 'open') return this.#open(groupIdx, id, request.examine === true, signal);
    const stored = this.#pin(groupIdx, id).checkpoint;
    const wanted = stored.manifest.files[file];
    if (step !== 'read' || wanted === undefined || !(offset >= 0 && offset < wanted.size))
      throw new GaiosError('INVALID_ARGUMENT', 'the node does not understand the request for a backup');
    const bytes = new Uint8Array(Math.min(COPY_BYTES, wanted.size - offset));
    await withFile(checkpoints.store.open(stored, wanted), (open) => readExactly(open, bytes, offset));
    return { bytes };
  }

  close(): void {
    this.#isClosed = true;
    for (const key of this.#held.keys()) this.#release(key);
  }

  async #open(groupIdx: number, id: string, examines: boolean, signal?: AbortSignal): Promise<BackupAnswer> {
    const { checkpoints, examine } = this.#parts;
    // This pin has no time limit, since the checks may take long.
    const pin = checkpoints.store.pin(groupIdx, id);
    try {
      const { folder, manifest, sealed } = pin.checkpoint;
      await checkpoints.checkSound(groupIdx, manifest.instanceId);
      const examined = examines ? await examine?.(folder, manifest, signal) : undefined;
      this.#pin(groupIdx, id);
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
    const key = `${groupIdx}/${made.id}`;
    // A backup makes all checkpoints before it copies the first, and a busy group makes newer ones meanwhile.
    if (!this.#held.has(key) && !this.#isClosed)
      this.#hold(key, this.#parts.checkpoints.store.reserve(groupIdx, made.id));
    return made;
  }

  #pin(groupIdx: number, id: string): Pin {
    const pin = this.#parts.checkpoints.store.pin(groupIdx, id);
    this.#hold(`${groupIdx}/${id}`, () => pin.release());
    return pin;
  }

  #hold(key: string, release: () => void): void {
    this.#release(key);
    this.#held.set(key, { release, timer: this.#parts.clock.setTimer(SILENCE_MS, () => this.#release(key)) });
  }

  #release(key: string): void {
    const { release, timer } = this.#held.get(key) ?? {};
    this.#held.delete(key);
    timer?.cancel();
    release?.();
  }
}
