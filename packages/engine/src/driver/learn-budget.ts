/**
 * Limits the log that all groups together have read for one peer, and that the peer has not acknowledged. Each group has
 * a window of its own (core learner/learn-server.ts), but a node that returns asks in all its groups at once. The groups
 * take turns, a page at a time. Peers do not share a budget, so that a slow one delays no other.
 */

import type { Load } from '@gaios/core';
import type { Clock, LogRecord } from '@gaios/sm-base';
import type { Tuning } from '../api/tuning.ts';
import type { Deadlines, Due } from '../util/deadlines.ts';

/** The budget, in windows of one group. */
const WINDOWS = 4;

export interface LearnBudgetParts {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly deadlines: Deadlines;
  readonly tuning: Pick<Tuning, 'learnWindowBytes' | 'bulkBytes' | 'retryMaxMs'>;
  /** Whether large pages of the group are still on their way to the peer. */
  readonly isSending: (peer: number, groupIdx: number) => boolean;
}

/** Reads a page, and sends it. Never rejects. */
type Serve = () => Promise<readonly LogRecord[]>;

interface Page {
  readonly groupIdx: number;
  /** Infinity while it is being read. It then counts with its largest size. */
  upTo: number;
  bytes: number;
}

export class LearnBudget {
  readonly #parts: LearnBudgetParts;
  readonly #peers = new Map<number, PeerBudget>();

  constructor(parts: LearnBudgetParts) {
    this.#parts = parts;
  }

  /** Calls `serve` when there is room, unless the group asks for another page for that peer first. */
  load(groupIdx: number, { peer, bytesMax }: Load, serve: Serve): void {
    if (!this.#peers.has(peer)) this.#peers.set(peer, new PeerBudget(peer, this.#parts));
    this.#peers.get(peer)!.load(groupIdx, bytesMax, serve);
  }

  acknowledged(groupIdx: number, peer: number, upTo: number): void {
    this.#peers.get(peer)?.acknowledged(groupIdx, upTo);
  }
}

class PeerBudget implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #peer: number;
  readonly #parts: LearnBudgetParts;
  readonly #waiting = new Map<number, { readonly bytesMax: number; readonly serve: Serve }>();
  /** The oldest first. */
  readonly #pages = new Set<Page>();
  #bytes = 0;

  constructor(peer: number, parts: LearnBudgetParts) {
    this.#peer = peer;
    this.#parts = parts;
  }

  load(groupIdx: number, bytesMax: number, serve: Serve): void {
    this.#waiting.set(groupIdx, { bytesMax, serve });
    this.#serveWaiting();
  }

  /**
   * A peer does not acknowledge a page that it no longer wants. So a page stands for the earlier ones that have arrived: a small
   * one for those of its group, and a large one for all.
   */
  acknowledged(groupIdx: number, upTo: number): void {
    const earlier: Page[] = [];
    for (const page of this.#pages) {
      if (page.upTo !== Infinity) earlier.push(page);
      if (page.groupIdx !== groupIdx || page.upTo !== upTo) continue;
      if (page.bytes > this.#parts.tuning.bulkBytes) this.#releaseArrived(earlier);
      this.#release(page);
      this.#parts.deadlines.remove(this);
      break;
    }
    this.#releaseArrived([...this.#pages].filter((page) => page.groupIdx === groupIdx && page.upTo <= upTo));
    this.#serveWaiting();
  }

  /** Nothing was acknowledged for long, so the pages that are no longer on their way are lost or unwanted. */
  onDue(): void {
    this.#releaseArrived(this.#pages);
    this.#serveWaiting();
  }

  #releaseArrived(pages: Iterable<Page>): void {
    for (const page of pages) if (!this.#parts.isSending(this.#peer, page.groupIdx)) this.#release(page);
  }

  #serveWaiting(): void {
    const { clock, deadlines, tuning } = this.#parts;
    for (const [groupIdx, { bytesMax, serve }] of this.#waiting) {
      if (this.#bytes >= WINDOWS * tuning.learnWindowBytes) break;
      const page = { groupIdx, upTo: Infinity, bytes: bytesMax };
      this.#waiting.delete(groupIdx);
      this.#pages.add(page);
      this.#bytes += bytesMax;
      void serve().then((records) => this.#wasRead(page, records));
    }
    if (this.#pages.size > 0 && this.heapIndex < 0)
      deadlines.set(this, clock.monotonicMs() + tuning.retryMaxMs / 2);
  }

  #wasRead(page: Page, records: readonly LogRecord[]): void {
    if (!this.#release(page)) return;
    page.upTo = records.at(-1)?.instanceId ?? 0;
    page.bytes = records.reduce((sum, { value }) => sum + value.length, 0);
    if (records.length > 0) this.#pages.add(page);
    this.#bytes += page.bytes;
    this.#serveWaiting();
  }

  #release(page: Page): boolean {
    if (!this.#pages.delete(page)) return false;
    this.#bytes -= page.bytes;
    return true;
  }
}
