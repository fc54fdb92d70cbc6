/**
 * Checks what callers were told about membership changes (docs/membership.md, "How a change runs"). A completed change
 * must be in force as requested, and be on the disks of a quorum of the new voters. A refused change must have proposed
 * nothing. A change that failed halfway must report every step that it has done. Every call must end in time, with an
 * error code that is allowed.
 */

import type { Target } from '@gaios/config-sm';
import type { Member } from '@gaios/core';
import { violated, type AppliedChange, type ChangeEnd } from '@gaios/testkit-base/internal';
import type { MembershipOperation, ProgressEvent } from 'gaios/engine';
import type { LogChecker } from './log.ts';

export interface ChangeCall {
  readonly id: number;
  readonly groupIdx: number;
  readonly operation: MembershipOperation;
  readonly nodeId: number;
  /** Identifies the process that is asked. */
  readonly incarnation: string;
  readonly storageId: string;
  readonly boot: number;
  readonly calledMs: number;
  /** Part of a change of all groups, which reports the results of all groups together at the end. */
  readonly isPart: boolean;
  /** The call must have ended by this point in true time. */
  readonly limitMs: number;
}

interface Open extends ChangeCall {
  /** The versions from which the call may have proposed something, with the proposed steps. */
  readonly proposedFrom: Map<number, string>;
  /** For each proposal that may be of this call, all calls that may have made it. */
  readonly suspects: Set<number>[];
  done: readonly string[];
}

/** Errors that are allowed only before anything is proposed. */
const REFUSALS: ReadonlySet<string> = new Set([
  'INVALID_NODE_ID',
  'INVALID_ADDRESS',
  'INVALID_ARGUMENT',
  'ADDRESS_IN_USE',
  'DUPLICATE_MEMBER',
  'UNKNOWN_MEMBER',
  'NO_VOTERS',
  'LAST_VOTER',
  'STILL_A_MEMBER',
  'LEARNER_BEHIND',
  'QUORUM_AT_RISK',
  'CHANGE_UNDER_WAY',
  'NOTHING_UNDER_WAY',
]);
/** Errors that may also end a change halfway. */
const INTERRUPTIONS: ReadonlySet<string> = new Set([
  'VERSION_CONFLICT',
  'NOT_A_MEMBER',
  'TIMEOUT',
  'ABORTED',
  'CLOSED',
  'GROUP_STOPPED',
  'GROUP_STALLED',
]);

export class Changes {
  readonly #logs: readonly LogChecker[];
  readonly #open = new Map<number, Open>();
  readonly #interrupted: Open[] = [];
  /** The target of the last plan, by incarnation and group. */
  readonly #targets = new Map<string, Target>();
  /** The calls that may have proposed something from a version, by incarnation, group and version. */
  readonly #proposers = new Map<string, Set<number>>();
  readonly #done: { readonly call: Open; readonly version: number; readonly members: readonly Member[] }[] =
    [];

  constructor(logs: readonly LogChecker[]) {
    this.#logs = logs;
  }

  began(call: ChangeCall): void {
    this.#open.set(call.id, { ...call, proposedFrom: new Map(), suspects: [], done: [] });
  }

  /**
   * A process runs one change per group at a time. Other calls may be open meanwhile, since some first ask other nodes, and
   * get their turns in any order. So a proposal belongs to one of the open calls that want the target of the last plan.
   * A call that removes a node which is no member fits every target, so it comes last.
   */
  progress(incarnation: string, groupIdx: number, event: ProgressEvent): void {
    if (event.kind === 'planned') this.#targets.set(`${incarnation}/${groupIdx}`, event.plan.target);
    if (event.kind !== 'proposing') return;
    const target = this.#targets.get(`${incarnation}/${groupIdx}`) ?? [];
    const open = [...this.#open.values()].filter(
      (each) => each.incarnation === incarnation && each.groupIdx === groupIdx,
    );
    const fitting = open.filter(({ operation }) => isAsAsked(operation, target));
    const before = this.#logs[groupIdx]?.madeAt(event.fromVersion)?.members;
    const removesStranger = ({ operation }: Open): boolean =>
      operation.kind === 'removeMember' && before !== undefined && isAsAsked(operation, before);
    const calls =
      [fitting.filter((each) => !removesStranger(each)), fitting, open].find(({ length }) => length > 0) ??
      violated('changes', `${incarnation} proposes a change of group ${groupIdx} that nobody requested`);
    const suspects = new Set(calls.map(({ id }) => id));
    for (const call of calls) {
      call.suspects.push(suspects);
      call.proposedFrom.set(event.fromVersion, event.step);
      const name = `${incarnation}/${groupIdx}/${event.fromVersion}`;
      const proposers = this.#proposers.get(name) ?? new Set();
      this.#proposers.set(name, proposers.add(call.id));
    }
  }

  /** The process of the call is gone. */
  orphaned(id: number): void {
    this.#open.delete(id);
  }

  ended(id: number, end: ChangeEnd): void {
    const call = this.#open.get(id) ?? violated('changes', `change ${id} ends twice, or never began`);
    this.#open.delete(id);
    if (end.kind === 'ok') return this.#isDone(call, end);
    const { code, done } = end;
    const name = `change ${id} (${JSON.stringify(call.operation)}) of group ${call.groupIdx} at ${call.incarnation}`;
    // Before a node leaves all groups, the directory is read.
    if (code === 'NO_QUORUM' && call.isPart && call.groupIdx === 0) return;
    // Before its turn comes, the directory may take a group from the node, and be about to give it back.
    if (code === 'UNKNOWN_GROUP' && call.isPart && call.groupIdx !== 0 && this.#ruleOut(call)) return;
    // Whether a voter is in group 0 may change while another group does.
    if (INTERRUPTIONS.has(code) || (code === 'LAST_VOTER' && call.groupIdx !== 0)) {
      if (!call.isPart) this.#interrupted.push({ ...call, done });
    } else if (!REFUSALS.has(code)) {
      violated('changes', `${name} fails with ${code}`);
    } else if (!call.isPart && !this.#ruleOut(call)) {
      violated('changes', `${name} is refused with ${code}, but has proposed something`);
    }
  }

  /** Called in true time, for calls to processes that are not held up. */
  late(id: number, nowMs: number): void {
    const call = this.#open.get(id);
    if (call === undefined || nowMs <= call.limitMs) return;
    violated(
      'changes',
      `change ${id} of group ${call.groupIdx} at ${call.incarnation} has not ended after ${Math.round(nowMs - call.calledMs)} ms`,
    );
  }

  /** Called at the end of a run, when the logs are complete. */
  finish(): void {
    for (const { call, version, members } of this.#done) {
      const { groupIdx, id } = call;
      const made = this.#logs[groupIdx]?.madeAt(version);
      const isIt = made !== undefined && made.outgoing === undefined && same(made.members, members);
      if (!isIt)
        violated(
          'changes',
          `change ${id} of group ${groupIdx} is reported as done at version ${version}, which is ${JSON.stringify(made)}`,
        );
    }
    for (const call of this.#interrupted) this.#hasDoneNothingElse(call);
  }

  /** Notes that a refused call has made no proposal. Returns false if no other call can have made one of them. */
  #ruleOut({ id, incarnation, groupIdx, proposedFrom, suspects }: Open): boolean {
    for (const version of proposedFrom.keys())
      this.#proposers.get(`${incarnation}/${groupIdx}/${version}`)?.delete(id);
    for (const ids of suspects) ids.delete(id);
    return suspects.every(({ size }) => size > 0);
  }

  #isDone(call: Open, { version, members }: Extract<ChangeEnd, { kind: 'ok' }>): void {
    const { groupIdx, id, operation } = call;
    const name = `change ${id} (${JSON.stringify(operation)}) of group ${groupIdx} at ${call.incarnation}`;
    if (!isAsAsked(operation, members))
      violated('changes', `${name} is reported as done, but the members are ${JSON.stringify(members)}`);
    const voters = members.filter(({ role }) => role === 'voter');
    const have = voters.filter(({ nodeId, storageId }) =>
      this.#logs[groupIdx]?.held(nodeId, storageId, version),
    );
    if (have.length <= voters.length / 2) {
      violated(
        'changes',
        `${name} is reported as done, but only ${have.length} of the voters ${voters.map(({ nodeId }) => nodeId).join()} have version ${version}`,
      );
    }
    this.#done.push({ call, version, members });
  }

  #hasDoneNothingElse(call: Open): void {
    const { groupIdx, id, proposedFrom } = call;
    for (const [fromVersion, step] of proposedFrom) {
      const change = this.#logs[groupIdx]?.applied.find(({ before }) => before.version === fromVersion);
      // The proposal may belong to an equal call, or to an earlier one that stopped waiting for it.
      const proposers = this.#proposers.get(`${call.incarnation}/${groupIdx}/${fromVersion}`) ?? [];
      const denies = (proposer: number): boolean =>
        this.#interrupted.some(
          (each) =>
            each.id === proposer && each.proposedFrom.get(fromVersion) === step && !each.done.includes(step),
        );
      if (change === undefined || ![...proposers].every(denies) || !isBy(change, call) || isDuty(change))
        continue;
      violated(
        'changes',
        `change ${id} of group ${groupIdx} at ${call.incarnation} reports that it did not do ${step} from ${fromVersion}, but it did`,
      );
    }
  }
}

const isBy = ({ by }: AppliedChange, { nodeId, storageId, boot }: ChangeCall): boolean =>
  by.nodeId === nodeId && by.storageId === storageId && by.boot === boot;

const shapeOf = (members: Members = []): string =>
  members
    .map(({ nodeId, address, role }) => `${nodeId} ${address} ${role}`)
    .toSorted()
    .join();

const same = (a: readonly Member[], b: readonly Member[]): boolean => shapeOf(a) === shapeOf(b);

/**
 * Whether the change is one that leaders make by themselves: binding a disk, or leaving a joint configuration. The same
 * node may have proposed such a change, too.
 */
const isDuty = ({ before, after }: AppliedChange): boolean =>
  same(before.members, after.members) &&
  (after.outgoing === undefined || shapeOf(before.outgoing) === shapeOf(after.outgoing));

type Members = Target;
type Asked = {
  readonly [K in MembershipOperation['kind']]: (
    members: Members,
    operation: Extract<MembershipOperation, { kind: K }>,
  ) => boolean;
};

const memberIn = (members: Members, id: number): Members[number] | undefined =>
  members.find(({ nodeId }) => nodeId === id);

const isMemberAs = (
  members: Members,
  { nodeId, address }: { readonly nodeId: number; readonly address: string },
  role: Member['role'],
): boolean => {
  const member = memberIn(members, nodeId);
  return member?.role === role && member.address === address;
};

const asked: Asked = {
  addMember: (members, operation) => isMemberAs(members, operation, 'voter'),
  addLearner: (members, operation) => isMemberAs(members, operation, 'learner'),
  removeMember: (members, { nodeId }) => memberIn(members, nodeId) === undefined,
  changeMember: (members, { from, to }) =>
    memberIn(members, from) === undefined && memberIn(members, to.nodeId) !== undefined,
  promote: (members, { nodeId }) => memberIn(members, nodeId)?.role === 'voter',
  demote: (members, { nodeId }) => memberIn(members, nodeId)?.role === 'learner',
  changeAddress: (members, { nodeId, address }) => memberIn(members, nodeId)?.address === address,
  changeMembership: (members, { target }) => shapeOf(members) === shapeOf(target),
  takeBack: () => true,
};

const isAsAsked = (operation: MembershipOperation, members: Members): boolean =>
  // The row was looked up by the operation's kind, so the types match.
  (asked[operation.kind] as Asked['takeBack'])(
    members,
    operation as Extract<MembershipOperation, { kind: 'takeBack' }>,
  );
