/**
 * Carries out one `transferMaster` call. Nothing changes until the successor has said that it can lead. Then the
 * replica waits for its proposals in flight, and hands over. The call resolves when this node has executed the entry
 * that records the successor as master. If the call ends before the replica has handed over, this node keeps leading.
 */

import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import type { RecordedMaster } from '@gaios/master';
import type { CallOptions } from '../api/types.ts';
import type { Deadlines, Due } from '../util/deadlines.ts';

export interface TransferHost {
  readonly groupIdx: number;
  readonly view: {
    readonly role: string;
    readonly ballot: number;
    readonly leader: number;
    readonly transferTo: number;
  };
  nowMs(): number;
  /** Asks the members whether they can lead. Their answers go to `MasterTransfer.heard`. */
  askWhoCanLead(): void;
  transfer(nodeId: number): boolean;
  keepLeading(): void;
}

export interface TransferCall extends CallOptions {
  readonly to: number;
}

export class MasterTransfer implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly settled: Promise<void>;
  readonly #host: TransferHost;
  readonly #log: { readonly recorded: RecordedMaster | undefined };
  readonly #deadlines: Deadlines;
  readonly #call: TransferCall;
  readonly #fromVersion: number;
  readonly #untilMs: number;
  #phase: 'asking' | 'begun' | 'ended' = 'asking';
  #resolve!: () => void;
  #reject!: (error: GaiosError) => void;

  constructor(
    host: TransferHost,
    log: { readonly recorded: RecordedMaster | undefined },
    deadlines: Deadlines,
    call: TransferCall,
  ) {
    this.#host = host;
    this.#log = log;
    this.#deadlines = deadlines;
    this.#call = call;
    this.#fromVersion = log.recorded?.version ?? 0;
    this.settled = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    this.#untilMs = host.nowMs() + (call.timeoutMs ?? 0);
    call.signal?.addEventListener('abort', this, { once: true });
  }

  /** Asks the successor whether it can lead, and gives it this long to answer. */
  ask(answerMs: number): void {
    this.#deadlines.set(this, Math.min(this.#untilMs, this.#host.nowMs() + answerMs));
    this.#host.askWhoCanLead();
  }

  heard(nodeId: number, canLead: boolean): void {
    if (this.#phase !== 'asking' || nodeId !== this.#call.to) return;
    if (canLead) this.begin();
    else this.end('TRANSFER_FAILED', `node ${nodeId} cannot execute the group now; its status says why`);
  }

  begin(): void {
    const { to } = this.#call;
    this.#phase = 'begun';
    this.#deadlines.set(this, this.#untilMs);
    if (this.#host.transfer(to)) return;
    this.end('TRANSFER_FAILED', `node ${to} has no vote now, or this node has only just become leader`);
  }

  onDue(): void {
    if (this.#phase === 'begun' || this.#host.nowMs() >= this.#untilMs) return this.end('TIMEOUT');
    this.end(
      'TRANSFER_FAILED',
      `node ${this.#call.to} does not answer for the group; this node remains the leader`,
    );
  }

  /** Ends the call when its signal is aborted. This object is itself the signal's listener. */
  handleEvent(): void {
    this.end('ABORTED', undefined, this.#call.signal?.reason);
  }

  check(): void {
    const { recorded } = this.#log;
    const { role, transferTo } = this.#host.view;
    if (recorded !== undefined && recorded.version > this.#fromVersion) {
      if (recorded.nodeId === this.#call.to) this.#done();
      else this.end('TRANSFER_FAILED', 'another node became master');
    } else if (this.#phase === 'asking') {
      if (role !== 'leader') this.end('NOT_MASTER');
    } else if (role === 'leader' && transferTo === 0)
      this.end('TRANSFER_FAILED', 'the other node could not take over in time; this node remains the leader');
  }

  end(code: ErrorCode, detail?: string, cause?: unknown): void {
    this.#forget();
    if (this.#host.view.transferTo === this.#call.to) this.#host.keepLeading();
    const { groupIdx, view } = this.#host;
    const facts = { groupIdx, to: this.#call.to, leader: view.leader };
    this.#reject(new GaiosError(code, detail, { facts, cause }));
  }

  #done(): void {
    this.#forget();
    this.#resolve();
  }

  #forget(): void {
    this.#phase = 'ended';
    this.#deadlines.remove(this);
    this.#call.signal?.removeEventListener('abort', this);
  }
}
