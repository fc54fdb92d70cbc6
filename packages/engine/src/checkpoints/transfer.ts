/** Sends one group's checkpoints to other nodes, and gets checkpoints from them (`CheckpointExchange`). */

import {
  Alarm,
  CheckpointExchange,
  type CheckpointMessage,
  type ExchangePorts,
  type FetcherState,
  type TransferEvent,
} from '@gaios/checkpoint';
import { isLarge, type AdmissionPort } from '@gaios/checkpoint/internal';
import type { FactMessageOf } from '@gaios/config-sm';
import { isStateOf } from '@gaios/core';
import { isSuspect } from '../execution/condition.ts';
import { CatchingUp } from './catch-up.ts';
import type { CheckpointChecks } from './checks.ts';
import type { CheckpointCreation } from './creation.ts';
import type { GroupInstallation } from './group-installation.ts';
import type { CheckpointedGroup, CheckpointShared } from './types.ts';
import type { Progress } from '../api/progress.ts';

/** How often the progress of a transfer is reported. */
const PROGRESS_MS = 100;

type TellEvents = {
  readonly [K in TransferEvent['kind']]: (event: Extract<TransferEvent, { readonly kind: K }>) => void;
};

interface TransferParts {
  readonly checks: CheckpointChecks;
  readonly creation: CheckpointCreation;
  readonly installation: GroupInstallation;
  /** Whether the group needs a checkpoint although it has the log. */
  readonly isLost: () => boolean;
}

export class CheckpointTransfer {
  /** Created when first needed. Most groups never send or receive a checkpoint. */
  exchange: CheckpointExchange | undefined;
  /**
   * Whether the checkpoint that the group last chose to fetch was large. Large and small checkpoints have separate
   * transfer slots.
   */
  isLarge = false;
  readonly #shared: CheckpointShared;
  readonly #group: CheckpointedGroup;
  readonly #parts: TransferParts;
  readonly #senderAlarm: Alarm;
  #toldMs = -Infinity;
  #from = 0;
  #received: Pick<Progress, 'done' | 'total'> = { done: 0 };
  #endProgress: (() => void) | undefined;
  #catchingUp: CatchingUp | undefined;
  #stopped = false;

  constructor(shared: CheckpointShared, group: CheckpointedGroup, parts: TransferParts) {
    this.#shared = shared;
    this.#group = group;
    this.#parts = parts;
    this.#senderAlarm = new Alarm(shared.time, () => {
      if (!group.isStopped && group.view.needsFrom > 0) shared.needs(group.groupIdx);
    });
  }

  get state(): FetcherState {
    return this.exchange?.fetcher.state ?? 'idle';
  }

  /** Whether the group occupies one of the node's limited slots for asking for a checkpoint or receiving one. */
  get isBusy(): boolean {
    if (this.#stopped) return false;
    const { executor } = this.#group;
    // Free the slot during a long load, so that a machine that never finishes does not keep other groups from their
    // checkpoints. Also free it if the group is stalled, since it may lack a machine that only the checkpoint of group
    // 0 can provide.
    if (this.state === 'installing') return executor.longLoad === undefined && !executor.isStalled;
    return this.state === 'asking' || this.state === 'receiving' || this.exchange?.fetcher.isLooking === true;
  }

  /** Whether the group may ask for a checkpoint, since it is not getting one yet. */
  get mayNeed(): boolean {
    return this.state === 'idle' || this.state === 'catching-up';
  }

  /** Call when a peer reports how far it is. */
  peerReported(nodeId: number, facts: FactMessageOf<'Facts'>): void {
    if (this.state !== 'catching-up') return;
    this.#catchingUp?.peerReported(nodeId, facts);
    if (this.#catchingUp?.isDone === true) this.exchange?.fetcher.caughtUp();
  }

  /**
   * Whether the group should still wait for the sender of its checkpoint, which may have the missing log. If so, it
   * sets a timer to ask for another checkpoint later, if one is still needed. Call this when no live peer has the
   * missing log.
   */
  awaitsSender(): boolean {
    const leftMs = this.#catchingUp?.patienceLeftMs ?? 0;
    if (this.#stopped || this.state !== 'catching-up' || leftMs <= 0) return false;
    this.#senderAlarm.in(leftMs);
    return true;
  }

  /** Ends the running transfers of this node's checkpoints to other nodes. */
  withdraw(): void {
    this.exchange?.provider.withdraw();
  }

  need(): void {
    if (!this.#stopped) (this.exchange ??= this.#make()).fetcher.need();
  }

  receive(from: number, message: CheckpointMessage): void {
    if (!this.#stopped && !this.#group.isStopped) (this.exchange ??= this.#make()).receive(from, message);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#senderAlarm.cancel();
    await this.exchange?.stop();
  }

  /**
   * The instance that a checkpoint must exceed to be useful to the group. While a checkpoint is being loaded, the log
   * after it counts as present, too.
   */
  get #neededAbove(): number {
    const { groupIdx, view, executor } = this.#group;
    if (!this.#parts.isLost() || executor.isRestoring) return view.chosenUpTo;
    const differsAt = this.#shared.store.differsAt(groupIdx);
    const haltedAt = executor.awaitsCheckpoint ? (executor.stall?.instanceId ?? 0) : 0;
    return Math.max(executor.executedUpTo, view.minChosen - 2, differsAt - 1, haltedAt - 1);
  }

  #make(): CheckpointExchange {
    const [shared, group] = [this.#shared, this.#group];
    const { checks, creation, installation } = this.#parts;
    const { groupIdx } = group;
    const ports: ExchangePorts & AdmissionPort = {
      ...shared,
      groupIdx,
      bucket: shared.sending,
      event: (event) => (this.#tell[event.kind] as (event: TransferEvent) => void)(event),
      historyId: () => group.view.historyId || group.bootstrap.historyId,
      // A node that does not know the group's history id yet accepts any checkpoint that a sender offers for the group.
      isOurs: (state) => group.view.historyId === 0 || isStateOf(group.view.configuration, state),
      // Ask the known peers, the leader, and any node that has more log. A node with an empty disk knows the members
      // only from its options, and all of those may have left. The leader is certainly a member, and a node with more
      // log may be one.
      peers: () => {
        const { source } = group.condition.now;
        if (source !== 0) return [source];
        const ahead = [...group.replica.peersAt()].filter(([, upTo]) => upTo > group.view.chosenUpTo);
        const known = new Set([...group.peers.map(({ nodeId }) => nodeId), group.view.leader]);
        for (const [nodeId] of ahead) known.add(nodeId);
        return [...known].filter((nodeId) => nodeId !== 0 && nodeId !== shared.self.nodeId);
      },
      chosenUpTo: () => this.#neededAbove,
      minChosen: () => group.view.minChosen,
      isLeader: () => group.leads,
      // Offer checkpoints only after the log on disk is executed, since it may contain the report that this replica
      // differs.
      isSound: () => !isSuspect(group.condition.now) && group.hasReplayed,
      isChecked: (checkpoint) => checks.mayPassOn(checkpoint),
      check: (checkpoint) => checks.begin(checkpoint),
      // No checkpoint is needed if the log reaches back to what was executed, and nobody has more.
      isNeeded: () =>
        group.condition.now.kind === 'loading' ||
        this.#neededAbove < group.view.chosenUpTo ||
        group.view.isBehind,
      admits: ({ bytes }) => {
        this.isLarge = isLarge(bytes, shared.transfer);
        return shared.admits(groupIdx);
      },
      isCaughtUp: () => {
        if (this.#catchingUp?.isDone !== false) return true;
        this.#catchingUp.ask();
        return false;
      },
      install: async (checkpoint) => {
        const beganMs = shared.time.nowMs();
        await installation.install(checkpoint, this.#from);
        this.#catchingUp = new CatchingUp(shared, group, this.#from, beganMs);
      },
      lost: ({ id }) => {
        shared.telemetry.emit('checkpointRemoved', { groupIdx, id, error: new Error('it is damaged') });
        creation.owe();
      },
      wanted: (above) => creation.wanted(above),
    };
    return new CheckpointExchange(ports, shared.transfer);
  }

  readonly #tell: TellEvents = {
    asking: () => {},
    receiving: ({ from, groupIdx }) => {
      this.#received = { done: 0 };
      this.#endProgress?.();
      this.#endProgress = this.#shared.longOperations.begin({ kind: 'receive', groupIdx, peer: from }, () =>
        this.state === 'receiving' && !this.#stopped ? this.#received : undefined,
      );
    },
    progress: ({ kind: _kind, ...event }) => {
      const { time, telemetry } = this.#shared;
      if (event.side === 'receiver') this.#received = { done: event.bytesDone, total: event.bytesTotal };
      const isLast = event.bytesDone >= event.bytesTotal;
      if (!isLast && time.nowMs() < this.#toldMs + PROGRESS_MS) return;
      this.#toldMs = time.nowMs();
      telemetry.emit('checkpointProgress', event);
    },
    received: ({ from }) => void (this.#from = from),
    installed: () => this.#shared.received(),
    caughtUp: ({ groupIdx, from, id }) =>
      this.#shared.telemetry.emit('checkpointCaughtUp', { groupIdx, from, id }),
    sent: ({ kind: _kind, ...event }) => {
      const { telemetry } = this.#shared;
      telemetry.count('gaios_checkpoint_sent_bytes_total', event.bytesSent);
      telemetry.emit('checkpointSent', event);
    },
    failed: ({ kind: _kind, side, ...event }) => {
      const stage = side === 'sender' ? 'send' : 'receive';
      this.#shared.telemetry.emit('checkpointFailed', { stage, ...event });
      if (side === 'receiver') this.#shared.received();
    },
  };
}
