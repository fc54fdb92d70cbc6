/** Takes jobs while version 1 is in force. It has no waiters, so each job that becomes ready wakes a worker of each client. */

import type { Delivery, QueueMachine } from '../../machines/queue-machine.ts';
import type { QueueEvent } from '../../machines/legacy/queue-machine.ts';
import { Interrupted } from '../link/errors.ts';
import type { Link } from '../link/link.ts';
import type { Wait } from '../link/wait.ts';
import { callOrUndo } from './call-or-undo.ts';
import { Wakeups } from './wakeups.ts';

export class TakesV1 {
  readonly #link: Link<QueueMachine>;
  readonly #queue: string;
  readonly #wakeups: Wakeups<QueueEvent>;

  constructor(link: Link<QueueMachine>, name: string) {
    this.#link = link;
    this.#queue = name;
    this.#wakeups = new Wakeups(link.machine, link.timing.clock, ({ queue, type }) =>
      type === 'ready' ? queue : undefined,
    );
  }

  /** @throws Interrupted after a long outage, and with `isUpgradeDue` once version 2 is in force */
  async take(wait: Wait, visibilityMs: number, isUpgradeDue: boolean): Promise<Delivery> {
    const [link, queue] = [this.#link, this.#queue];
    const { machine, cleanup } = link;
    const take = (options: object) =>
      machine.take({ queue, visibilityMs }, options) as Promise<Delivery | undefined>;
    const putBack = (late: Delivery | undefined): unknown =>
      late &&
      cleanup.owe((options) => machine.putBack({ queue, receipt: late.receipt }, options), visibilityMs);
    const attempt = async (): Promise<Delivery | undefined> => {
      const job = await callOrUndo(link, wait, visibilityMs, take, putBack);
      if (job === undefined && isUpgradeDue && (await wait.retry(() => link.isCurrent())))
        throw new Interrupted();
      return job;
    };
    // A queue that has work needs no watcher.
    return (await attempt()) ?? this.#wakeups.until(queue, wait, Infinity, attempt);
  }
}
