/** The entries of one effect that wait for an attempt, and which of them goes next (docs/typed/effects.md, "Slow receivers"). */

export interface Waiting {
  readonly position: number;
  /** The number of its failed attempts. */
  readonly failures: number;
}

/** The right to one attempt, until it is given back with `end`. */
export interface Turn extends Waiting {
  readonly receiver: Receiver;
  readonly isFromEnd: boolean;
}

interface Receiver {
  /** The name of the receiver. Undefined if the entries may go to any number of receivers. */
  readonly name: string | undefined;
  readonly waiting: Waiting[];
  running: number;
  runningFromEnd: number;
  /** An attempt has failed since the last time when nothing waited. */
  hasFailed: boolean;
}

export class EffectQueue {
  /** Entries that may be attempted now, and whose receiver is not known yet. */
  readonly arrived: Waiting[] = [];
  running = 0;
  /** When to warn that the effect has no performer. Infinity: that was done. */
  warnAtMs: number | undefined;
  /** The receivers with entries that wait or run. The one whose last turn is longest ago comes first. */
  readonly #receivers = new Map<string | undefined, Receiver>();

  get isAnyWaiting(): boolean {
    return this.arrived.length > 0 || [...this.#receivers.values()].some(({ waiting }) => waiting.length > 0);
  }

  add(entry: Waiting, name: string | undefined): void {
    const receiver = this.#receivers.get(name) ?? {
      name,
      waiting: [],
      running: 0,
      runningFromEnd: 0,
      hasFailed: false,
    };
    this.#receivers.set(name, receiver);
    receiver.waiting.push(entry);
  }

  /** A named receiver gets another attempt only while it has fewer than are free, so it leaves room for the others. */
  next(concurrency: number): Turn | undefined {
    for (const receiver of this.#receivers.values()) {
      const { name, waiting, running } = receiver;
      if (waiting.length === 0 || (name !== undefined && running >= concurrency - this.running)) continue;
      if (this.#receivers.size > 1 && this.#receivers.delete(name)) this.#receivers.set(name, receiver);
      this.running++;
      return turnOf(receiver, concurrency);
    }
    return undefined;
  }

  end({ receiver, isFromEnd }: Turn, hasFailed: boolean): void {
    this.running--;
    receiver.running--;
    if (isFromEnd) receiver.runningFromEnd--;
    receiver.hasFailed = receiver.waiting.length > 0 && (receiver.hasFailed || hasFailed);
    if (receiver.running + receiver.waiting.length === 0) this.#receivers.delete(receiver.name);
  }
}

/**
 * After a failure, the first in the queue may all go to a receiver that hangs. So half of the attempts then go to the newest
 * entries that have not been tried. The other half keeps the order, so that no entry waits for ever.
 */
const turnOf = (receiver: Receiver, concurrency: number): Turn => {
  const { name, waiting, hasFailed, runningFromEnd } = receiver;
  const mayPass = name === undefined && hasFailed && runningFromEnd < Math.floor(concurrency / 2);
  const newest = mayPass ? waiting.findLastIndex(({ failures }) => failures === 0) : -1;
  const isFromEnd = newest >= 0;
  const entry = (isFromEnd ? waiting.splice(newest, 1)[0] : waiting.shift()) as Waiting;
  receiver.running++;
  if (isFromEnd) receiver.runningFromEnd++;
  return { ...entry, receiver, isFromEnd };
};
