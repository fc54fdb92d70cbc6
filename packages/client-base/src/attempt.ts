/** One attempt of a request, from the handle to its answer. */

import { SILENCE, waitMsOf, type AttemptOptions, type MachineRequest } from '@gaios/handles/internal';
import { isPoll } from '@gaios/proto/client';
import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import { Withdrawn } from '@gaios/sm-base/internal';
import type { KnownCluster } from './known-cluster.ts';

export class Attempt {
  isOver = false;
  /** It was handed to a socket, so the node may have it. */
  isSent = false;
  sentMs = 0;
  /** How many pings its connection had sent before it. */
  pingsBefore = Infinity;
  /** Set once a command that may be cancelled is sent. It tells the node. */
  cancel: (() => void) | undefined;
  readonly request: MachineRequest;
  /** When the node must have answered. For events, their wait is not counted. */
  readonly endMs: number;
  readonly dueMs: number;
  readonly timeoutMs: number;
  readonly promise: Promise<unknown>;
  readonly #signal: AbortSignal | undefined;
  readonly #open: Set<Attempt>;
  readonly #cluster: KnownCluster;
  #resolve!: (answer: unknown) => void;
  #reject!: (error: GaiosError) => void;
  /** It was cancelled, and the two functions above now settle the `answer` of its error. */
  #isWithdrawn = false;

  /** It is in `open` until it is over. */
  constructor(
    request: MachineRequest,
    options: AttemptOptions,
    nowMs: number,
    open: Set<Attempt>,
    cluster: KnownCluster,
  ) {
    this.#cluster = cluster;
    this.request = request;
    this.timeoutMs = options.timeoutMs;
    this.endMs = nowMs + options.timeoutMs;
    this.dueMs = this.endMs + (isPoll(request) ? waitMsOf(request) : 0);
    this.#signal = options.signal;
    this.#open = open.add(this);
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    if (this.#signal?.aborted === true) this.handleEvent();
    else this.#signal?.addEventListener('abort', this);
  }

  get mayBeCancelled(): boolean {
    return this.#signal !== undefined && this.request.kind === 'command';
  }

  answer(answer: unknown): void {
    if (this.#end() || this.#isWithdrawn) this.#resolve(answer);
  }

  /** With an error of the node, which knows the outcome. */
  fail(error: GaiosError): void {
    if (this.#end() || this.#isWithdrawn) this.#reject(this.#cluster.explain(error));
  }

  /** Ends it without a word from the node. */
  giveUp(code: ErrorCode, detail?: string, cause?: unknown): void {
    if (this.isOver && !this.#isWithdrawn) return;
    const outcome = this.isSent && this.request.kind === 'command' ? 'unknown' : 'not-executed';
    const { groupIdx, smId } = this.request;
    this.fail(new GaiosError(code, detail, { outcome, cause, facts: { groupIdx, smId } }));
  }

  /** The node has fallen silent, or its connection has broken. A view that it had may be the cause. */
  lose(detail: string): void {
    const { kind, groupIdx, smId } = this.request;
    if ((kind !== 'view' && kind !== 'live') || !this.isSent) return this.giveUp('UNAVAILABLE', detail);
    const facts = { groupIdx, smId, ...SILENCE };
    this.fail(new GaiosError('UNAVAILABLE', detail, { outcome: 'not-executed', facts }));
  }

  /** For AbortSignal. */
  handleEvent(): void {
    const cause: unknown = this.#signal?.reason;
    if (this.cancel === undefined) return this.giveUp('ABORTED', undefined, cause);
    const { groupIdx, smId } = this.request;
    const reject = this.#reject;
    const answer = new Promise(
      (resolve, rejectLate) => ([this.#resolve, this.#reject] = [resolve, rejectLate]),
    );
    this.#isWithdrawn = true;
    this.#end();
    this.cancel();
    reject(new Withdrawn(answer, { facts: { groupIdx, smId }, cause }));
  }

  #end(): boolean {
    if (this.isOver) return false;
    this.isOver = true;
    this.#open.delete(this);
    this.#signal?.removeEventListener('abort', this);
    return true;
  }
}
