/**
 * The commands of one caller to one group reach the log in the order in which they came, however long their schemas take.
 * A machine refuses a command that has overtaken another of its session, and its caller would send it again, to be checked
 * again. Between two machines, nothing would notice.
 */

import type { Sequence } from '@gaios/handles/internal';
import type { CallRequest } from '../requests.ts';
import { laneIdOf } from './lanes.ts';

/** The place of a command that cannot be proposed at once. */
export interface Turn {
  /** Resolves when the commands before it have left. Never rejects. */
  readonly ready: Promise<void> | undefined;
  /** Call it once, when the command has been proposed or has failed. */
  leave(): void;
}

interface Waiting {
  readonly sequence: Sequence;
  /** It has left, and so have those before it. */
  readonly passed: Promise<void>;
}

const keyOf = (request: CallRequest<'command'>): string => `${request.groupIdx}/${laneIdOf(request)}`;

export class CommandOrder {
  /** By group and caller, in the order of arrival. A caller without waiting commands has no entry. */
  readonly #queues = new Map<string, Waiting[]>();

  /** Whether a command must take a turn even if it needs no wait of its own. */
  mustWait(request: CallRequest<'command'>, sequence: Sequence): boolean {
    return this.#queues.size > 0 && this.#predecessor(keyOf(request), sequence) !== undefined;
  }

  /** Call it when the command arrives, before anything is awaited. Commands without a session have no order. */
  join(request: CallRequest<'command'>): Turn | undefined {
    const { sequence } = request;
    if (sequence === undefined) return undefined;
    const id = keyOf(request);
    const ready = this.#predecessor(id, sequence)?.passed;
    const queue = this.#queues.get(id) ?? [];
    let leave!: () => void;
    const passed = new Promise<void>((resolve) => (leave = () => resolve(ready))).then(() => {
      queue.splice(queue.indexOf(waiting), 1);
      return void (queue.length === 0 && this.#queues.delete(id));
    });
    const waiting: Waiting = { sequence, passed };
    queue.push(waiting);
    this.#queues.set(id, queue);
    return { ready, leave };
  }

  /** The caller has given up those below the floor, so nobody waits for them. */
  #predecessor(id: string, { session, number, floor }: Sequence): Waiting | undefined {
    const precedes = ({ sequence: each }: Waiting): boolean =>
      each.session.id !== session.id || (each.number >= floor && each.number < number);
    return this.#queues.get(id)?.findLast(precedes);
  }
}
