/**
 * Serves the log to peers that lag. Each peer has its own stream, with a window of unacknowledged bytes, so one slow
 * learner delays nobody else. Values are first read back from the log, by `Load` effects.
 */

import type { LogRecord } from '@gaios/sm-base';
import type { Load } from '../protocol/effects.ts';
import { historyIdAt } from '../protocol/generations.ts';
import type { EffectBuffer } from '../state/effect-buffer.ts';
import type { ReplicaOptions } from '../protocol/replica-api.ts';
import type { LearnStream, ReplicaState } from '../state/state.ts';

/** The most instances in one read of the log. In practice, `pageBytes` is the limit that matters. */
const INSTANCES_PER_LOAD = 1000;

export class LearnServer {
  readonly #state: ReplicaState;
  readonly #out: EffectBuffer;
  readonly #options: Pick<ReplicaOptions, 'tuning' | 'damage'>;

  constructor(state: ReplicaState, out: EffectBuffer, options: Pick<ReplicaOptions, 'tuning' | 'damage'>) {
    this.#state = state;
    this.#out = out;
    this.#options = options;
  }

  /**
   * Answers an `AskForLearn`: records that the peer has all instances below `from`, and tells it which instances this
   * replica can serve.
   */
  askForLearn(peer: number, from: number): void {
    this.#note(peer, from);
    this.#tell(peer, from);
  }

  /**
   * Handles a truncation of the log. `before` is the previous `minChosen`. Reports the peers that need a checkpoint as
   * a result, and ends the streams whose next instance was deleted.
   */
  truncated(before: number): void {
    const { streams, asked, minChosen } = this.#state.learner;
    for (const [peer, from] of asked) {
      if (from >= before && from < minChosen) this.#out.event({ kind: 'peerNeedsCheckpoint', peer, from });
    }
    for (const [peer, stream] of streams) {
      if (stream.next >= minChosen) continue;
      streams.delete(peer);
      this.#tell(peer, stream.next);
    }
  }

  /**
   * The first instance that this replica can serve to a peer. It is above any instance that was lost to damage, since a
   * peer would wait for a lost instance for ever.
   */
  get #keptFrom(): number {
    return Math.max(this.#state.learner.minChosen, (this.#options.damage?.lostUpTo ?? 0) + 1);
  }

  #tell(peer: number, from: number): void {
    const { leader, alive, learner } = this.#state;
    const { chosenUpTo } = learner;
    const minChosen = this.#keptFrom;
    const followed = alive.has(leader.nodeId) ? { leader: leader.nodeId } : {};
    const historyId = historyIdAt(this.#state.configuration, from);
    this.#out.send(peer, { kind: 'SendNowInstanceId', chosenUpTo, minChosen, ...followed }, historyId);
  }

  confirmAskForLearn(peer: number, from: number): void {
    this.#note(peer, from);
    if (from < this.#keptFrom) return this.#tell(peer, from);
    const stream: LearnStream = { next: from, loading: false, unacked: [] };
    this.#state.learner.streams.set(peer, stream);
    this.#pump(peer, stream);
  }

  loaded(load: Load, records: readonly LogRecord[]): void {
    const stream = this.#state.learner.streams.get(load.peer);
    if (stream === undefined || !stream.loading || stream.next !== load.from) return;
    stream.loading = false;
    const last = records.at(-1);
    if (last === undefined || records[0]?.instanceId !== load.from) {
      this.#state.learner.streams.delete(load.peer);
      // The instance was deleted, or found to be lost, while it was being read.
      if (load.from < this.#keptFrom) this.#tell(load.peer, load.from);
      return;
    }
    const entries = records.map(({ instanceId, ballot, value }) => ({ instanceId, ballot, value }));
    const bytes = entries.reduce((sum, entry) => sum + entry.value.length, 0);
    stream.next = last.instanceId + 1;
    stream.unacked.push({ upTo: last.instanceId, bytes });
    const { chosenUpTo } = this.#state.learner;
    const historyId = historyIdAt(this.#state.configuration, load.from);
    this.#out.send(load.peer, { kind: 'SendLearnValue', entries, chosenUpTo }, historyId);
    this.#pump(load.peer, stream);
  }

  sendLearnValueAck(peer: number, upTo: number): void {
    const stream = this.#state.learner.streams.get(peer);
    if (stream === undefined) return;
    stream.unacked = stream.unacked.filter((page) => page.upTo > upTo);
    this.#note(peer, upTo + 1);
    if (stream.unacked.length === 0 && !stream.loading && stream.next > this.#state.learner.chosenUpTo) {
      this.#state.learner.streams.delete(peer);
    } else {
      this.#pump(peer, stream);
    }
  }

  peerDown(nodeId: number): void {
    this.#state.learner.streams.delete(nodeId);
    this.#state.learner.asked.delete(nodeId);
  }

  /** Live peers that have asked for something that is truncated here. */
  get stranded(): number[] {
    const { asked, minChosen } = this.#state.learner;
    return [...asked].filter(([, from]) => from < minChosen).map(([peer]) => peer);
  }

  #note(peer: number, from: number): void {
    const { asked, chosenUpTo, minChosen } = this.#state.learner;
    const before = asked.get(peer);
    if (from > chosenUpTo) asked.delete(peer);
    else asked.set(peer, from);
    const isNews = before === undefined || before >= minChosen;
    if (from < minChosen && isNews) this.#out.event({ kind: 'peerNeedsCheckpoint', peer, from });
  }

  #pump(peer: number, stream: LearnStream): void {
    const { chosenUpTo } = this.#state.learner;
    const unacked = stream.unacked.reduce((sum, page) => sum + page.bytes, 0);
    if (stream.loading || stream.next > chosenUpTo || unacked >= this.#options.tuning.learnWindowBytes)
      return;
    stream.loading = true;
    const to = Math.min(chosenUpTo, stream.next + INSTANCES_PER_LOAD - 1);
    this.#out.load({ peer, from: stream.next, to, bytesMax: this.#options.tuning.pageBytes });
  }
}
