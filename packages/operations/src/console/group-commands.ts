/** The commands that the card of a group offers. It offers only those that would work now. */

import type { GroupDetail, MemberRow, Remedy } from './data.ts';
import { isOut, type GroupHealth } from './health.ts';

interface GroupFacts {
  readonly members: readonly MemberRow[];
  readonly usesMaster: boolean;
  readonly makesCheckpoints: boolean;
}

/** `self` is the node that serves the page. */
export const groupCommands = (
  self: number,
  health: GroupHealth,
  { members, usesMaster, makesCheckpoints }: GroupFacts,
): Pick<GroupDetail, 'transfer' | 'checkpoint'> => {
  const { groupIdx, master, state, stall, full } = health;
  const serves = master !== 0 && !isOut(health) && state === 'running';
  // The command waits for the checkpoint of every replica that is up.
  const mayCheckpoint = serves && makesCheckpoints && stall === undefined && full === undefined;
  return {
    transfer: serves && usesMaster ? transferOf(self, health, members) : undefined,
    checkpoint: mayCheckpoint
      ? { purpose: 'Make one now', command: `gaios checkpoint create ${groupIdx}` }
      : undefined,
  };
};

const transferOf = (
  self: number,
  { groupIdx, master }: GroupHealth,
  members: readonly MemberRow[],
): Remedy | undefined => {
  const successor = members.find((member) => member.nodeId !== master && canLead(member));
  if (successor === undefined) return undefined;
  return {
    purpose: 'Move the master',
    command: `gaios master transfer ${groupIdx} ${successor.nodeId}`,
    alsoAsks: master === self ? undefined : `node ${master}`,
  };
};

const canLead = ({ role, state, stall, progress }: MemberRow): boolean =>
  role === 'voter' && state === 'up' && stall === undefined && progress?.lag === 0;
