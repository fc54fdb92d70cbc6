/** Sends one group's checkpoints to other nodes, and gets checkpoints from them (`CheckpointExchange`). */

import {
  Alarm,
  CheckpointExchange,
  type CheckpointMessage,
  type FetcherState,
  type Offer,
  type StoredCheckpoint,
  type TransferEvent,
} from '@gaios/checkpoint';
import { isLarge } from '@gaios/checkpoint/internal';
import type { FactMessageOf } from '@gaios/config-sm';
import { isStateOf } from '@gaios/core';
import { CatchingUp } from './catch-up.ts';
import type { CheckpointChecks } from './checks.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';
import type { Progress } from '../api/progress.ts';

/** How often the progress of a transfer is reported. */
const PROGRESS_MS = 100;

type TellEvents = {
  readonly [K in TransferEvent['kind']]: (event: Extract<TransferEvent, { readonly kind: K }>) => void;
};

export interface CheckpointTransferParts {
  readonly shared: CheckpointShared;
  readonly group: CheckpointedGroup;
  /** The instance that a checkpoint must exceed to help the group. */
  readonly has: () => number;
  /** Whether the checkpoints of this node may be given to others. */
  readonly isSound: () => boolean;
  readonly checks: Pick<CheckpointChecks, 'mayPassOn' | 'begin'>;
  readonly install: (checkpoint: StoredCheckpoint, from: number) => Promise<void>;
  /** The newest checkpoint of this node was damaged, and is set aside. */
  readonly lost: () => void;
  /** Another node needs a checkpoint above this instance. */
  readonly wanted: (above: number) => void;
}

export class CheckpointTransfer {
  /** Whether the offer that the group last wanted to take was large. That tells which kind of place it needs. */
  isLarge = false;
  readonly #parts: CheckpointTransferParts;
  #exchange: CheckpointExchange | undefined;
  #toldMs = -Infinity;
  #from = 0;
  #received: Pick<Progress, 'done' | 'total'> = { done: 0 };
  #endProgress: (() => void) | undefined;
  #catchingUp: CatchingUp | undefined;
  #loadBeganMs = 0;
  #senderAlarm: Alarm | undefined;
  #stopped = false;

  constructor(parts: CheckpointTransferParts) {
    this.#parts = parts;
  }

  get state(): FetcherState {
    return this.#exchange?.fetcher.state ?? 'idle';
  }

  /** Whether the group takes up one of the places for groups that ask or receive. */
  get isBusy(): boolean {
    if (this.#stopped) return false;
    const { executor } = this.#parts.group;
    // A machine that never finishes loading does not keep other groups from their checkpoints. Nor does a stalled
    // group: it may lack a machine that only the checkpoint of group 0 can provide.
    if (this.state === 'installing') return executor.longLoad === undefined && !executor.isStalled;
    return (
      this.state === 'asking' || this.state === 'receiving' || this.#exchange?.fetcher.isLooking === true
    );
  }

  /** Whether the group may ask for a checkpoint, since it is not getting one yet. */
  get mayNeed(): boolean {
    return this.state === 'idle' || this.state === 'catching-up';
  }

  get sending(): number {
    return this.#exchange?.provider.transfers ?? 0;
  }

  /** Call when a peer reports how far it is. */
  heard(nodeId: number, facts: FactMessageOf<'Facts'>): void {
    if (this.state !== 'catching-up') return;
    this.#catchingUp?.heard(nodeId, facts);
    if (this.#catchingUp?.isDone === true) this.#exchange?.fetcher.caughtUp();
  }

  /**
   * Whether the group waits for the sender of its checkpoint, which may have the missing log. If so, it asks for
   * another checkpoint later if need be. Call this when no live peer has the missing log.
   */
  awaitsSender(): boolean {
    const { time } = this.#parts.shared;
    const leftMs = this.#catchingUp?.patienceLeftMs ?? 0;
    if (this.#stopped || this.state !== 'catching-up' || leftMs <= 0) return false;
    this.#senderAlarm ??= new Alarm(time, () => this.#senderLate());
    this.#senderAlarm.in(leftMs);
    return true;
  }

  /** Stops offering this node's checkpoints. */
  withdraw(): void {
    this.#exchange?.provider.withdraw();
  }

  need(): void {
    this.#made().fetcher.need();
  }

  receive(from: number, message: CheckpointMessage): void {
    if (!this.#stopped) this.#made().receive(from, message);
  }

  reconnected(peer: number): void {
    this.#exchange?.reconnected(peer);
  }

  forget(nodeId: number): void {
    this.#exchange?.provider.forget(nodeId);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#senderAlarm?.cancel();
    await this.#exchange?.stop();
  }

  /** Created when first needed. Most groups never send or receive a checkpoint. */
  #made(): CheckpointExchange {
    this.#exchange ??= this.#make();
    return this.#exchange;
  }

  #make(): CheckpointExchange {
    const { shared, group, has, isSound, checks, install, lost, wanted } = this.#parts;
    const { self, sending: bucket, transfer, isUp } = shared;
    const { groupIdx } = group;
    const ports = {
      ...shared,
      groupIdx,
      bucket,
      event: (event: TransferEvent) => (this.#tell[event.kind] as (event: TransferEvent) => void)(event),
      gid: () => group.view.gid || group.bootstrap.gid,
      // A node that knows nothing of the group yet trusts a sender that speaks for the group.
      isOurs: (state: Parameters<typeof isStateOf>[1]) =>
        group.view.gid === 0 || isStateOf(group.view.configuration, state),
      // A node with an empty disk knows the members only from its options, and all of these may have left. The leader
      // is a member, and so may be a node that has more of the log.
      peers: () => {
        const { source } = group.condition.now;
        if (source !== 0) return [source];
        const ahead = [...group.replica.peersAt()].filter(([, upTo]) => upTo > group.view.chosenUpTo);
        const known = new Set([...group.peers.map(({ nodeId }) => nodeId), group.view.leader]);
        for (const [nodeId] of ahead) known.add(nodeId);
        return [...known].filter((nodeId) => nodeId !== 0 && nodeId !== self.nodeId);
      },
      isUp,
      chosenUpTo: has,
      minChosen: () => group.view.minChosen,
      isLeader: () => group.leads,
      isSound: () => isSound(),
      isChecked: (checkpoint: StoredCheckpoint) => checks.mayPassOn(checkpoint),
      check: (checkpoint: StoredCheckpoint) => checks.begin(checkpoint),
      // No checkpoint is needed if the log reaches back to what was executed, and nobody has more.
      isNeeded: () =>
        group.condition.now.kind === 'loading' || has() < group.view.chosenUpTo || group.view.isBehind,
      admits: ({ bytes }: Offer) => {
        this.isLarge = isLarge(bytes, transfer);
        return shared.admits(groupIdx);
      },
      isCaughtUp: () => this.#isCaughtUp(),
      install: (checkpoint: StoredCheckpoint) => {
        this.#loadBeganMs = shared.time.nowMs();
        return install(checkpoint, this.#from);
      },
      lost: ({ id }: StoredCheckpoint) => {
        shared.telemetry.emit('checkpointRemoved', { groupIdx, id, error: new Error('it is damaged') });
        lost();
      },
      wanted,
    };
    return new CheckpointExchange(ports, transfer);
  }

  #isCaughtUp(): boolean {
    if (this.#catchingUp?.isDone !== false) return true;
    this.#catchingUp.ask();
    return false;
  }

  #installed(from: number): void {
    const { shared, group } = this.#parts;
    this.#catchingUp = new CatchingUp(shared, group, from, this.#loadBeganMs);
    shared.received();
  }

  #senderLate(): void {
    const { shared, group } = this.#parts;
    if (!group.isStopped && group.view.needsFrom > 0) shared.needs(group.groupIdx);
  }

  readonly #tell: TellEvents = {
    asking: () => {},
    receiving: ({ from, groupIdx }) => {
      this.#from = from;
      this.#received = { done: 0 };
      this.#endProgress?.();
      this.#endProgress = this.#parts.shared.longOperations.begin(
        { kind: 'receive', groupIdx, peer: from },
        () => (this.state === 'receiving' && !this.#stopped ? this.#received : undefined),
      );
    },
    progress: ({ kind: _kind, ...event }) => {
      const { time, telemetry } = this.#parts.shared;
      if (event.side === 'receiver') this.#received = { done: event.bytesDone, total: event.bytesTotal };
      const isLast = event.bytesDone >= event.bytesTotal;
      if (!isLast && time.nowMs() < this.#toldMs + PROGRESS_MS) return;
      this.#toldMs = time.nowMs();
      telemetry.emit('checkpointProgress', event);
    },
    received: ({ from }) => void (this.#from = from),
    installed: ({ from }) => this.#installed(from),
    caughtUp: ({ groupIdx, from, id }) =>
      this.#parts.shared.telemetry.emit('checkpointCaughtUp', { groupIdx, from, id }),
    sent: ({ kind: _kind, ...event }) => {
      const { telemetry } = this.#parts.shared;
      telemetry.count('gaios_checkpoint_sent_bytes_total', event.bytesSent);
      telemetry.emit('checkpointSent', event);
    },
    failed: ({ kind: _kind, side, ...event }) => {
      const stage = side === 'sender' ? 'send' : 'receive';
      this.#parts.shared.telemetry.emit('checkpointFailed', { stage, ...event });
      if (side === 'receiver') this.#parts.shared.received();
    },
  };
}
