/**
 * The calls of a connection, in order. A linked list, because V8 allocates an array's storage anew each time the array
 * becomes empty and is filled again.
 */

import type { SessionCall } from './session-call.ts';

export class CallQueue {
  first: SessionCall | undefined;
  #last: SessionCall | undefined;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(call: SessionCall): void {
    if (this.#last === undefined) this.first = call;
    else this.#last.next = call;
    this.#last = call;
    this.#length++;
  }

  shift(): SessionCall | undefined {
    const call = this.first;
    if (call === undefined) return undefined;
    this.first = call.next;
    if (this.first === undefined) this.#last = undefined;
    // Otherwise a finished call in V8's old generation would keep all later calls alive.
    call.next = undefined;
    this.#length--;
    return call;
  }

  clear(): void {
    this.first = undefined;
    this.#last = undefined;
    this.#length = 0;
  }
}
