/**
 * Proposes a tick entry each minute while a group remembers silent clients (docs/internals/protocol.md, "Request ids").
 * The ticks count the hour after which such a client is forgotten. The agreed time alone could not tell an idle hour
 * from a clock that has jumped.
 */

import type { Clock } from '@gaios/sm-base';
import type { Executor } from '../execution/executor.ts';
import { sessionEntryOf } from '../execution/session-table.ts';
import { TICK_MS } from '../request-ids/silent-clients.ts';
import type { Proposals } from '../requests/proposals.ts';
import type { Deadlines, Due } from '../util/deadlines.ts';

interface TickedGroup {
  readonly leads: boolean;
  readonly executor: Pick<Executor, 'hasSilentClients'>;
  readonly proposals: Pick<Proposals, 'propose'>;
  refusal(forProposal: boolean): Error | undefined;
}

interface TicksHost {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly deadlines: Deadlines;
}

/**
 * The timer for the ticks. Every replica runs it, though only the leader proposes, so ticks go on however often the
 * leader changes.
 */
export class RequestTicks implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #group: TickedGroup;
  readonly #host: TicksHost;

  constructor(group: TickedGroup, host: TicksHost) {
    this.#group = group;
    this.#host = host;
  }

  progressed(): void {
    if (this.heapIndex < 0 && this.#group.executor.hasSilentClients)
      this.#host.deadlines.set(this, this.#host.clock.monotonicMs() + TICK_MS);
  }

  onDue(): void {
    const group = this.#group;
    this.progressed();
    if (!group.leads || !group.executor.hasSilentClients || group.refusal(true) !== undefined) return;
    // Ignore a failure. A lost tick only means that clients are remembered a little longer.
    group.proposals.propose(sessionEntryOf({ kind: 'tick' }), { waitForRoom: true }, true).catch(() => {});
  }

  stop(): void {
    this.#host.deadlines.remove(this);
  }
}
