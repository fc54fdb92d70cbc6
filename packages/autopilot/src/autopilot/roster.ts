/** Keeps what each member has said of itself, and measures for how long it has been up or silent. */

import type { Member } from '@gaios/core';
import type { AutopilotStatus, Tuning } from '@gaios/engine/internal';
import { isSameAddress, type Identity } from '@gaios/sm-base';
import { vacatedAddress } from '@gaios/sm-base/internal';
import type { NodeFacts, NodeState } from './facts.ts';
import type { AutopilotMessageOf } from './messages.ts';

export type Presence = AutopilotMessageOf<'Presence'>;

interface Entry {
  /** The last process that was up. */
  process: Identity | undefined;
  /** What that process has said last. */
  presence: Presence | undefined;
  heardMs: number;
  isUp: boolean;
  /** For how long `isUp` has had its value. */
  lastedMs: number;
  /** This disk has been silent, or has stopped. */
  wasAbsent: boolean;
  /** This disk has been silent without announcing it, and has not been steady since. */
  hasFailed: boolean;
}

/** Beyond this many, the members that have been silent longest count as lost. Rollouts without disks leave one for each node. */
const SILENT_MAX = 32;

export class Roster {
  readonly #limits: Pick<Tuning, 'silentAfterMs' | 'replaceAfterMs'>;
  readonly #speaker: (nodeId: number) => Identity | undefined;
  readonly #isProven: (nodeId: number, address: string) => boolean;
  readonly #entries = new Map<number, Entry>();
  #surplus: readonly Entry[] = [];

  /** `speaker` gives the process that is up under a node id. `isProven`: another node has reached it at that address. */
  constructor(
    limits: Tuning,
    speaker: (nodeId: number) => Identity | undefined,
    isProven: (nodeId: number, address: string) => boolean,
  ) {
    this.#isProven = isProven;
    this.#limits = limits;
    this.#speaker = speaker;
  }

  heard(from: Identity, presence: Presence, nowMs: number): void {
    const entry = this.#entries.get(from.nodeId);
    if (entry === undefined) return;
    this.#met(entry, from);
    entry.presence = presence;
    entry.heardMs = nowMs;
  }

  /**
   * `watchedMs` is the time since the last call in which this node could tell who is silent: it was running, and in
   * contact with the leader of group 0. So its own pause or isolation counts against nobody.
   */
  update(members: readonly Member[], watchedMs: number): void {
    for (const nodeId of this.#entries.keys())
      if (members.every((member) => member.nodeId !== nodeId)) this.#entries.delete(nodeId);
    for (const { nodeId } of members) {
      const entry = this.#entries.get(nodeId) ?? { ...UNMET };
      const process = this.#speaker(nodeId);
      this.#entries.set(nodeId, entry);
      if (process !== undefined) this.#met(entry, process);
      entry.lastedMs = entry.isUp === (process !== undefined) ? entry.lastedMs + watchedMs : 0;
      entry.isUp = process !== undefined;
      entry.wasAbsent ||= this.#isSilent(entry);
      if (this.#isSilent(entry) && entry.presence?.phase !== 'stopping') entry.hasFailed = true;
      else if (entry.isUp && entry.lastedMs >= this.#limits.replaceAfterMs) entry.hasFailed = false;
    }
    const silent = [...this.#entries.values()].filter((entry) => this.#isSilent(entry));
    this.#surplus = silent.toSorted((a, b) => a.lastedMs - b.lastedMs).slice(SILENT_MAX);
  }

  /** What a node that is up has said since that time. */
  presenceOf(nodeId: number, sinceMs: number): Presence | undefined {
    const entry = this.#entries.get(nodeId);
    return entry?.isUp === true && entry.heardMs >= sinceMs ? entry.presence : undefined;
  }

  /** What the last process of a node has said, even if it has ended. */
  lastPresenceOf(nodeId: number): Presence | undefined {
    return this.#entries.get(nodeId)?.presence;
  }

  /** Whether some node that was heard since that time has not announced its stop. */
  mayAnyStay(sinceMs: number): boolean {
    return [...this.#entries.values()].some(
      ({ presence, heardMs }) => heardMs >= sinceMs && presence?.phase !== 'stopping',
    );
  }

  factsOf(
    member: Member,
  ): Omit<NodeFacts, 'kinds' | 'hasAnnouncedKinds' | 'isFull' | 'isListed' | 'sharedStalls'> {
    const entry = this.#entries.get(member.nodeId) ?? UNMET;
    const { presence, isUp, lastedMs, wasAbsent } = entry;
    const { silentAfterMs, replaceAfterMs } = this.#limits;
    const phase = presence?.phase;
    return {
      nodeId: member.nodeId,
      address: isUp ? this.#addressOf(member) : member.address,
      zone: presence?.zone || undefined,
      state: this.#stateOf(entry, member),
      phase,
      isBound: member.storageId !== '',
      isSteady: isUp && phase === 'serving' && lastedMs >= (wasAbsent ? replaceAfterMs : silentAfterMs),
      isReliable: isUp && phase === 'serving' && lastedMs >= silentAfterMs && !entry.hasFailed,
      isEverywhere: presence?.isEverywhere,
      unfit: presence?.unfit ?? [],
    };
  }

  get absent(): AutopilotStatus['absent'] {
    return [...this.#entries].flatMap(([nodeId, { isUp, lastedMs, presence }]) =>
      isUp ? [] : { nodeId, silentMs: Math.round(lastedMs), hasStopped: presence?.phase === 'stopping' },
    );
  }

  /** A node keeps its recorded address until a new one is proven, or until another node is proven to have the old one. */
  #addressOf({ nodeId, address }: Member): string {
    const proven = this.#provenAddress(nodeId);
    if (proven !== undefined) return proven;
    for (const other of this.#entries.keys()) {
      const taken = this.#provenAddress(other);
      if (taken !== undefined && isSameAddress(taken, address)) return vacatedAddress(nodeId);
    }
    return address;
  }

  #provenAddress(nodeId: number): string | undefined {
    const { isUp, presence } = this.#entries.get(nodeId) ?? UNMET;
    return isUp && presence && this.#isProven(nodeId, presence.address) ? presence.address : undefined;
  }

  #met(entry: Entry, process: Identity): void {
    const isSameDisk = entry.process?.storageId === process.storageId;
    if (isSameDisk && entry.process?.boot === process.boot) return;
    const { wasAbsent, hasFailed } = isSameDisk ? entry : UNMET;
    Object.assign(entry, { ...UNMET, process, wasAbsent, hasFailed });
  }

  #isSilent({ isUp, lastedMs, presence }: Entry): boolean {
    return !isUp && (lastedMs >= this.#limits.silentAfterMs || presence?.phase === 'stopping');
  }

  #stateOf(entry: Entry, { storageId }: Member): NodeState {
    const { isUp, lastedMs, presence, process } = entry;
    if (this.#isSilent(entry))
      return lastedMs >= this.#limits.replaceAfterMs || this.#surplus.includes(entry) ? 'lost' : 'silent';
    // A node that has just connected may not have said yet whether it has `discover`.
    const isKnown = presence !== undefined || lastedMs >= this.#limits.silentAfterMs / 2;
    const hasOtherDisk = storageId !== '' && storageId !== process?.storageId;
    if (!isUp || !isKnown || hasOtherDisk) return 'down';
    return presence?.phase === 'stopping' ? 'stopping' : 'up';
  }
}

const UNMET: Readonly<Entry> = {
  process: undefined,
  presence: undefined,
  heardMs: -Infinity,
  isUp: false,
  lastedMs: 0,
  wasAbsent: false,
  hasFailed: false,
};
