/** What `GroupMembership` needs from its group, and why a node whose disk is not bound does not take part. */

import type { DutyEvent, FactMessage, ProgressEvent, TargetMember } from '@gaios/config-sm';
import type { GaiosError, Identity, PeerAddress, Transport } from '@gaios/sm-base';
import type { Configuration, ReplicaView } from '@gaios/core';
import type { EngineEvents } from '../api/types.ts';
import type { Proposals } from '../requests/proposals.ts';
import type { Telemetry } from '../api/telemetry.ts';
import { formerLine } from './disk-binding.ts';

export interface MembershipHost {
  readonly groupIdx: number;
  readonly self: Identity;
  readonly leads: boolean;
  readonly executedUpTo: number;
  /** The last instance that is chosen and on this node's disk. */
  readonly availableUpTo: number;
  readonly view: Pick<ReplicaView, 'gid' | 'leader' | 'chosenUpTo' | 'bound'>;
  nowMs(): number;
  speaker(nodeId: number): Identity | undefined;
  refusal(forProposal: boolean): GaiosError | undefined;
  /** Proposes to one of Gaios's own state machines. Resolves with its result. */
  proposeTo(smId: number, payload: Uint8Array, timeoutMs: number): Promise<unknown>;
  transfer(nodeId: number): boolean;
  fortifiersCover(configuration: Configuration): boolean;
  sendFacts(to: number, message: FactMessage): void;
  /** @throws GaiosError if the transport refuses an address */
  checkPeers(peers: readonly PeerAddress[]): void;
  /** @throws GaiosError LAST_VOTER if some other group would be left without a voter in group 0 */
  checkMembers(members: readonly TargetMember[]): void;
  /** Asks the other members which instances they know to be chosen. */
  inquire(): void;
  membershipChanged(change: EngineEvents['membershipChange'][0]): void;
  membershipProgress(event: ProgressEvent): void;
  membershipDuty(event: DutyEvent, line: string): void;
}

type HostedGroup = Pick<MembershipHost, 'groupIdx' | 'leads' | 'view' | 'refusal'> & {
  readonly replica: { campaign(mayStand: boolean): void };
  readonly executor: Pick<MembershipHost, 'executedUpTo' | 'availableUpTo'>;
  readonly proposals: Pick<Proposals, 'start'>;
  readonly leadership: Pick<MembershipHost, 'transfer' | 'fortifiersCover'>;
};

type HostShared = Pick<MembershipHost, 'self'> & {
  readonly clock: { monotonicMs(): number };
  readonly transport: Pick<Transport, 'checkPeers'>;
  readonly liveness: Pick<MembershipHost, 'speaker'>;
  readonly sender: { facts(to: number, message: FactMessage): void };
  readonly listener: Pick<MembershipHost, 'membershipChanged'>;
  readonly checkMembers: (groupIdx: number, members: readonly TargetMember[]) => void;
  readonly telemetry: Telemetry;
};

export const membershipHost = (group: HostedGroup, shared: HostShared): MembershipHost => {
  const { groupIdx } = group;
  const { self, telemetry } = shared;
  const refusal = (forProposal: boolean): GaiosError | undefined => group.refusal(forProposal);
  return {
    groupIdx,
    self,
    get leads() {
      return group.leads;
    },
    get executedUpTo() {
      return group.executor.executedUpTo;
    },
    get availableUpTo() {
      return group.executor.availableUpTo;
    },
    get view() {
      return group.view;
    },
    nowMs: () => shared.clock.monotonicMs(),
    speaker: (nodeId) => shared.liveness.speaker(nodeId),
    refusal,
    proposeTo: async (smId, payload, timeoutMs) => {
      const why = refusal(true);
      if (why !== undefined) throw why;
      const options = { timeoutMs, waitForRoom: true };
      return group.proposals.start({ requests: [{ smId, payload }], contexts: [], single: true, options });
    },
    transfer: (nodeId) => group.leadership.transfer(nodeId),
    fortifiersCover: (configuration) => group.leadership.fortifiersCover(configuration),
    sendFacts: (to, message) => shared.sender.facts(to, message),
    checkPeers: (peers) => shared.transport.checkPeers?.(peers),
    checkMembers: (members) => shared.checkMembers(groupIdx, members),
    inquire: () => group.replica.campaign(false),
    membershipChanged: (change) => shared.listener.membershipChanged(change),
    membershipProgress: (event) => telemetry.emit('membershipProgress', { groupIdx, ...event }),
    membershipDuty: (event, line) => telemetry.emit('membershipDuty', { groupIdx, line, ...event }),
  };
};

/** Why this node, whose disk is not bound, does not take part yet. For people. */
export const unboundReason = (
  groupIdx: number,
  configuration: Configuration,
  self: Identity,
  notVoting: string | undefined,
): string => {
  const { nodeId, storageId } = self;
  const isMember = configuration.members.some((member) => member.nodeId === nodeId);
  if (configuration.formerDisks?.includes(storageId) !== true)
    return notVoting ?? (isMember ? 'disk not bound yet' : `node ${nodeId} is not a member of the group`);
  return isMember ? formerLine(groupIdx, self, configuration) : `node ${nodeId} was removed from the group`;
};
