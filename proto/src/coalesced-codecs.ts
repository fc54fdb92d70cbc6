/**
 * The messages for the steady-state step of many groups (core protocol/coalesced-messages.ts). Every proposal waits for
 * both of them, so their codecs are written by hand, as are those of `Accept` and `AcceptReply` (rows.ts).
 */

import type { CoalescedMessageKind, CoalescedMessageOf } from '@gaios/core';
import type { gaios } from '#proto';
import { ballot, bytes, type Field, gid, group, instance, list, storageId, unsigned32 } from './fields.ts';
import { WireError } from './wire-error.ts';

const groupList = list(group, 1);
const gidList = list(gid, 1);
const ballotList = list(ballot, 1);
const instanceList = list(instance, 1);
const unsignedList = list(unsigned32, 1);
const valueList = list(bytes, 1);

type Votes = Omit<CoalescedMessageOf<'CoalescedAcceptReply'>, 'kind' | 'proposer'>;

const hasOneForEachGroup = ({ groups: { length }, gids, ballots, instanceIds, checksums }: Votes): boolean =>
  gids.length === length &&
  ballots.length === length &&
  instanceIds.length === length &&
  checksums.length === length;

const uneven = (name: string): WireError => new WireError(`the lists of ${name} differ in length`);

type Wire<K extends CoalescedMessageKind> = InstanceType<(typeof gaios.v1)[K]>;
type Codecs = { readonly [K in CoalescedMessageKind]: Field<CoalescedMessageOf<K>, Wire<K>> };

export const coalescedCodecs: Codecs = {
  CoalescedAccept: {
    decode: (wire, name) => {
      const message = {
        kind: 'CoalescedAccept',
        groups: groupList.decode(wire.groups, 'groups'),
        lives: unsignedList.decode(wire.lives, 'lives'),
        gids: gidList.decode(wire.gids, 'gids'),
        ballots: ballotList.decode(wire.ballots, 'ballots'),
        instanceIds: instanceList.decode(wire.instanceIds, 'instanceIds'),
        checksums: unsignedList.decode(wire.checksums, 'checksums'),
        values: valueList.decode(wire.values, 'values'),
      } as const;
      const { length } = message.groups;
      const isEven = message.lives.length === length && message.values.length === length;
      if (!isEven || !hasOneForEachGroup(message)) throw uneven(name);
      return message;
    },
  },
  CoalescedAcceptReply: {
    decode: (wire, name) => {
      const message = {
        kind: 'CoalescedAcceptReply',
        proposer: storageId.decode(wire.proposer, 'proposer'),
        groups: groupList.decode(wire.groups, 'groups'),
        gids: gidList.decode(wire.gids, 'gids'),
        ballots: ballotList.decode(wire.ballots, 'ballots'),
        instanceIds: instanceList.decode(wire.instanceIds, 'instanceIds'),
        checksums: unsignedList.decode(wire.checksums, 'checksums'),
      } as const;
      if (!hasOneForEachGroup(message)) throw uneven(name);
      return message;
    },
    encode: ({ proposer, groups, gids, ballots, instanceIds, checksums }) =>
      ({
        proposer: storageId.encode(proposer),
        groups,
        gids,
        ballots,
        instanceIds,
        checksums,
      }) as Wire<'CoalescedAcceptReply'>,
  },
};
