/**
 * Finds the groups for the calls of a handle without a key (packages/services/README.md, "Keys"). Only a node has the key
 * functions, so each call asks one. It does so once: a command is repeated in its session, which belongs to one group.
 */

import {
  AdmissionQueue,
  backoffMs,
  isTransient,
  type AdmissionQueueParts,
  type Call,
  type MachineRequest,
  type MachineService,
  type Routed,
} from '@gaios/handles/internal';

/** The most commands that ask for their group at once, or wait for one that does. */
const WINDOW = 256;

export interface RoutingParts<C extends Call> extends AdmissionQueueParts {
  readonly service: MachineService;
  readonly smId: number;
  /** Hands a call over to its group. */
  readonly pass: (call: C, kind: 'command' | 'view', groupIdx: number) => void;
}

interface Turn<C> {
  readonly call: C;
  groupIdx: number | undefined;
}

export class Routing<C extends Call> {
  readonly #parts: RoutingParts<C>;
  /** Commands beyond the window. */
  readonly #queue: AdmissionQueue<C>;
  /** Commands within the window, in call order. The answers may come in any order. */
  readonly #turns: Turn<C>[] = [];
  #closed: unknown;

  constructor(parts: RoutingParts<C>) {
    this.#parts = parts;
    this.#queue = new AdmissionQueue(parts);
  }

  add(call: C, kind: 'command' | 'view'): void {
    if (kind === 'view') return this.#ask(call, kind, (groupIdx) => this.#parts.pass(call, kind, groupIdx));
    if (this.#turns.length < WINDOW && this.#queue.isOpen()) this.#begin(call);
    else this.#queue.push(call);
  }

  close(reason: unknown): void {
    this.#closed = reason;
    this.#queue.failAll(reason);
    for (const { call } of this.#turns.splice(0)) call.fail(reason);
  }

  #begin(call: C): void {
    const turn: Turn<C> = { call, groupIdx: undefined };
    this.#turns.push(turn);
    this.#queue.sent(call);
    this.#ask(call, 'command', (groupIdx) => {
      turn.groupIdx = groupIdx;
      if (this.#turns[0] !== turn) call.wait();
      this.#advance();
    });
  }

  readonly #advance = (): void => {
    for (let turn = this.#turns[0]; turn !== undefined; turn = this.#turns[0]) {
      const { call, groupIdx } = turn;
      if (!call.isOver && groupIdx === undefined) break;
      this.#turns.shift();
      call.stopWaiting();
      if (call.isOver) this.#queue.failed(call);
      else {
        this.#queue.answered(call);
        this.#parts.pass(call, 'command', groupIdx as number);
      }
    }
    while (this.#turns.length < WINDOW) {
      const call = this.#queue.next();
      if (call === undefined) return;
      this.#begin(call);
    }
  };

  #ask(call: C, of: 'command' | 'view', found: (groupIdx: number) => void, failures = 0): void {
    if (call.isOver) return;
    if (this.#closed !== undefined) return call.fail(this.#closed);
    const { service, clock, smId } = this.#parts;
    const { name, argument, caller, idempotencyKey } = call;
    const request = routeRequest({ smId, of, name, argument, caller, idempotencyKey });
    service.request(request, call.attempt()).then(
      ({ groupIdx, key }: Routed) => {
        if (this.#closed !== undefined) return call.fail(this.#closed);
        call.key = key;
        return found(groupIdx);
      },
      (error: unknown) => {
        if (isTransient(error)) {
          call.failure = error;
          call.wait(this.#advance);
          clock.setTimer(backoffMs(failures), () => this.#ask(call, of, found, failures + 1));
        } else call.fail(error);
        this.#advance();
      },
    );
  }
}

/** Every node runs group 0, and so has the machine's code there. */
export const routeRequest = (
  call: Omit<MachineRequest<'route'>, 'kind' | 'groupIdx'>,
): MachineRequest<'route'> => ({ kind: 'route', groupIdx: 0, ...call });
