/** What proposals, reads and waiters ask of their group. */

import type { GaiosError } from '@gaios/sm-base';
import type { ReplicaView } from '@gaios/core';
import type { Query } from '../execution/queries/queries.ts';
import type { WhyNoLeader } from './no-leader.ts';

export interface GroupView {
  readonly groupIdx: number;
  readonly view: Pick<ReplicaView, 'historyId' | 'leader' | 'role'>;
  readonly executor: { readonly executedUpTo: number; readonly availableUpTo: number };
  readonly leadership: { readonly isKnown: boolean };
  readonly master: { isMet(target: true | number): boolean };
  readonly whyNoLeader: WhyNoLeader;
  /** The error that explains why execution is stalled on this node, or undefined if it is not stalled. */
  readonly stall: GaiosError | undefined;
  /** `hasLeft`: this node was removed from the group. It will not receive the log from then on. */
  readonly membership: { readonly hasLeft: boolean };
  /** Runs the query as soon as no instance is half executed. */
  query(query: Query): void;
  /**
   * Schedules `Reads.flush` and the queries for the end of this turn, or for the next turn if called from a callback
   * within `flush`.
   */
  wake(): void;
}
