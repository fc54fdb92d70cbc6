/** What a group does when its replica reports an event, besides emitting it to the user. */

import { InvariantViolation } from '@gaios/sm-base';
import {
  boundStorage,
  type Member,
  type ReplicaEventKind,
  type ReplicaEventMap,
  type ReplicaView,
} from '@gaios/core';
import type { GroupShared } from './types.ts';
import type { Reads } from '../requests/reads.ts';
import type { Waiters } from '../requests/waiters.ts';

export type EventHandlers = { readonly [K in ReplicaEventKind]: (event: ReplicaEventMap[K]) => void };

interface EventfulGroup {
  readonly groupIdx: number;
  readonly view: ReplicaView;
  readonly peers: readonly Member[];
  readonly reads: Pick<Reads, 'leaderChanged'>;
  readonly waiters: Pick<Waiters, 'check'>;
  stop(error: unknown): void;
}

export interface EventHooks {
  /** Checks whether the configuration records this node's disk, which may have just begun or ceased to be so. */
  checkBinding(): void;
  notVotes(reason: string): void;
  /** Is called when the group may have lost or found its leader. */
  leadershipChanged(): void;
}

export const eventHandlers = (
  group: EventfulGroup,
  { telemetry, listener, self }: Pick<GroupShared, 'telemetry' | 'listener' | 'self'>,
  hooks: EventHooks,
): EventHandlers => {
  const { groupIdx } = group;
  return {
    leaderChange: ({ leader, ballot }) => {
      telemetry.emit('leaderChange', { groupIdx, leader, ballot });
      if (leader !== 0) group.reads.leaderChanged();
      hooks.leadershipChanged();
      group.waiters.check();
    },
    campaign: ({ ballot, phase }) => {
      telemetry.emit('campaign', { groupIdx, ballot, phase });
    },
    steppedDown: ({ ballot, reason }) => {
      telemetry.emit('steppedDown', { groupIdx, ballot, reason });
      hooks.leadershipChanged();
    },
    learned: ({ from, to, peer }) => {
      telemetry.emit('learned', { groupIdx, from, to, peer });
    },
    // Do not tell the user about the new configuration yet. That happens when its instance is executed, because
    // callbacks keep the order of execution (docs/internals/invariants.md, D4).
    configuration: () => {
      hooks.checkBinding();
      listener.membersChanged(groupIdx, group.peers);
      hooks.leadershipChanged();
    },
    notVoting: ({ reason }) => {
      hooks.notVotes(reason);
      // The event is routine if this disk replaces no other, and is merely new to the group. The configuration may
      // already name this disk, if the replica has learned of its binding later in the same turn.
      const isNew = ['', self.storageId].includes(boundStorage(group.view.configuration, self.nodeId));
      telemetry.emit('notVoting', { groupIdx, reason }, isNew);
    },
    divergence: ({ instanceId, mine, theirs, peer }) => {
      const facts = { instanceId, mine, theirs, peer };
      telemetry.emit('divergence', { groupIdx, ...facts });
      if (group.view.stopped !== undefined) group.stop(new InvariantViolation('replicas agree', facts));
    },
    messageRejected: ({ peer, message, historyId, reason }) => {
      const { bound, configuration } = group.view;
      // Report a peer with another history id as a node of another cluster, but only if this disk is bound. An unbound
      // disk may be learning a repaired group from its beginning. It then has the history id from before the repair,
      // while the others send the present one.
      if (bound && historyId !== 0 && historyId !== configuration.gid) listener.strangerMet(peer, groupIdx);
      const text = `group ${groupIdx}, ${message}: ${reason}`;
      telemetry.emit('messageRejected', { peer, reason: text });
    },
    needsCheckpoint: ({ from }) => {
      const reason = `no peer has instance ${from} any more`;
      hooks.notVotes(reason);
      // Emit the event, since listeners rely on it, but do not log it. Its log line would be wrong here, since the node
      // keeps its vote.
      telemetry.emitUnlogged('notVoting', { groupIdx, reason });
      listener.needsCheckpoint(groupIdx, from);
    },
    needsNoCheckpoint: () => {},
    peerNeedsCheckpoint: () => {},
  };
};
