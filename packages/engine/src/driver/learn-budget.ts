/**
 * Limits how many bytes of log this node has read for one lagging peer without an acknowledgement, summed over all
 * groups. Each group has a window of its own (core learner/learn-server.ts), but a node that returns after an absence
 * asks for the log of all its groups at once. The groups take turns, one page of log at a time. Each peer has its own
 * budget, so that a slow peer delays no other.
 */

import type { Load } from '@gaios/core';
import type { Clock, LogRecord } from '@gaios/sm-base';
import type { Tuning } from '../api/tuning.ts';
import type { Deadlines, Due } from '../util/deadlines.ts';

/** The budget for one peer, as a multiple of the window of one group (`learnWindowBytes`). */
const WINDOWS = 4;

export interface LearnBudgetParts {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly deadlines: Deadlines;
  readonly tuning: Pick<Tuning, 'learnWindowBytes' | 'bulkBytes' | 'retryMaxMs'>;
  /** Whether large pages of the group are still on their way to the peer. */
  readonly isSending: (peer: number, groupIdx: number) => boolean;
}

/** Reads a page of the log, sends it to the peer, and resolves with its records. Never rejects. */
type Serve = () => Promise<readonly LogRecord[]>;

interface Page {
  readonly groupIdx: number;
  /**
   * The last instance in the page. It is Infinity while the page is being read, and `bytes` is then the largest size
   * that the page may have.
   */
  upTo: number;
  bytes: number;
}

export class LearnBudget {
  readonly #parts: LearnBudgetParts;
  readonly #peers = new Map<number, PeerBudget>();

  constructor(parts: LearnBudgetParts) {
    this.#parts = parts;
  }

  /**
   * Calls `serve` when the peer's budget has room. If the group asks for another page for the same peer before then,
   * the new request replaces this request.
   */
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
  /** The pages that count against the budget, oldest first. */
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
   * Releases the budget of an acknowledged page. A peer does not acknowledge a page that it no longer wants, so this
   * also releases earlier pages that are no longer being sent. For a small page, it releases the earlier pages of the
   * same group. For a large page, it releases the earlier pages of all groups.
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

  /**
   * Releases all pages that are no longer being sent. The peer has acknowledged nothing for a long time, so these pages
   * are lost or unwanted.
   */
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
