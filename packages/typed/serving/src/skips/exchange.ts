/**
 * Gives the skips of this node to its peers. A peer learns the log of a group from this node only once it has them on its
 * disk, since it would otherwise run a skipped handler. Nothing is sent while there are no skips.
 */

import type { Due } from '@gaios/engine/internal';
import { GaiosError, type Identity } from '@gaios/sm-base';
import type { MachinesContext, PeerHandler, SkipRecord } from '@gaios/services/internal';
import type { DurableLedger } from './durable-ledger.ts';
import { isListOf, isSkipRecord, withSkips } from './ledger.ts';

/** Asks the handler of a topic on another node. */
export type AskPeer = (
  to: number,
  topic: string,
  body: { readonly groupIdx: number },
  options: { readonly timeoutMs: number },
) => Promise<unknown>;

export const EXCHANGE_TOPIC = 'skips';
const ANSWER_MS = 2_000;
const RETRY_MS = 250;

export class SkipExchange implements PeerHandler, Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #context: MachinesContext;
  readonly #ledger: DurableLedger;
  readonly #ask: AskPeer;
  /** Each peer's disk, and how many of this node's skips the peer is known to have. Skips are only ever appended. */
  readonly #known = new Map<number, { readonly storageId: string; readonly count: number }>();
  readonly #sending = new Map<number, Promise<void>>();
  #isClosed = false;

  constructor(context: MachinesContext, ledger: DurableLedger, ask: AskPeer) {
    this.#context = context;
    this.#ledger = ledger;
    this.#ask = ask;
  }

  /** Whether that disk has all skips of the group that this node has. */
  hasAll(peer: { readonly nodeId: number; readonly storageId: string }, groupIdx: number): boolean {
    const known = this.#known.get(peer.nodeId);
    const count = known?.storageId === peer.storageId ? known.count : 0;
    return this.#ledger.newest.skips.findLastIndex((skip) => skip.groupIdx === groupIdx) < count;
  }

  peerUp(nodeId: number): void {
    this.#known.delete(nodeId);
    void this.spread();
  }

  /** Resolves when each peer that is up has answered, or failed to. */
  async spread(): Promise<void> {
    if (this.#isClosed || this.#ledger.durable.skips.length === 0) return;
    await Promise.all(this.#context.peers.liveness.nodeIds.map((nodeId) => this.#tell(nodeId)));
  }

  onDue(): void {
    void this.spread();
  }

  accepts({ skips }: Readonly<Record<string, unknown>>): boolean {
    return isListOf(skips, isSkipRecord);
  }

  async answer(body: object): Promise<string> {
    const { skips } = body as { readonly skips: readonly SkipRecord[] };
    this.#ledger.change(withSkips(this.#ledger.newest, skips));
    await this.#ledger.synced();
    return this.#context.self.storageId;
  }

  close(): void {
    this.#isClosed = true;
    this.#context.deadlines.remove(this);
  }

  #tell(nodeId: number): Promise<void> {
    const { skips } = this.#ledger.durable;
    const speaker = this.#context.peers.liveness.speaker(nodeId);
    const known = this.#known.get(nodeId);
    const isDone = known?.storageId === speaker?.storageId && known?.count === skips.length;
    if (speaker === undefined || isDone) return Promise.resolve();
    const sending = this.#sending.get(nodeId) ?? this.#send(speaker, skips);
    this.#sending.set(nodeId, sending);
    return sending;
  }

  async #send({ nodeId, boot }: Identity, skips: readonly SkipRecord[]): Promise<void> {
    const { clock, deadlines, peers } = this.#context;
    const body = { groupIdx: 0, skips };
    const answer = await this.#ask(nodeId, EXCHANGE_TOPIC, body, { timeoutMs: ANSWER_MS }).catch(
      (error: unknown) => error,
    );
    if (typeof answer === 'string') this.#known.set(nodeId, { storageId: answer, count: skips.length });
    this.#sending.delete(nodeId);
    if (this.#isClosed) return;
    // A process without typed machines takes no skips. Its successor may, and `peerUp` tells it.
    const isRefused = answer instanceof GaiosError && answer.code === 'NOT_DEPLOYED';
    if (isRefused && peers.liveness.speaker(nodeId)?.boot === boot) return;
    // The peer may not have answered, or may be another process by now.
    if (this.heapIndex < 0) deadlines.set(this, clock.monotonicMs() + RETRY_MS);
    // The command that has added a skip meanwhile waits for this promise, too.
    if (typeof answer === 'string' && this.#ledger.durable.skips.length > skips.length)
      await this.#tell(nodeId);
  }
}
