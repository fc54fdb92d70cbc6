/** An operator who replaces the members outside a majority, while their faults last. Without a spare machine, they are only removed. */

import type { MembershipOperation } from 'gaios/engine';
import type { SimNode } from '../cluster/sim-node.ts';
import type { World } from './world.ts';

interface Step {
  readonly groupIdx: number;
  readonly operation: MembershipOperation & { readonly nodeId: number };
}

const CHANGE_MS = 3_000;
const RETRY_MS = 200;

export class Replacement {
  /** Whether a node has been asked for the present step. The operator asks only for what leaves a quorum. */
  hasAsked = false;
  readonly #world: World;
  readonly #majority: readonly SimNode[];
  readonly #steps: Step[];
  #askedMs = -Infinity;
  #attempts = 0;

  /** `spare` is started with an empty folder, if there is anybody to replace. */
  constructor(world: World, majority: readonly SimNode[], spare: SimNode | undefined) {
    const { nodes, roster, operator, watcher } = world;
    this.#world = world;
    this.#majority = majority;
    const groupsOf = ({ nodeId }: SimNode): number[] =>
      [...watcher.logs.keys()].filter((groupIdx) => roster.isMember(nodeId, groupIdx));
    const rest = nodes.filter((node) => !majority.includes(node) && groupsOf(node).length > 0);
    // A node joins group 0 first, and leaves it last.
    this.#steps = rest.flatMap((node) =>
      groupsOf(node)
        .toReversed()
        .map((groupIdx): Step => ({ groupIdx, operation: { kind: 'removeMember', nodeId: node.nodeId } })),
    );
    if (spare === undefined || rest[0] === undefined || roster.isNeeded(spare.nodeId)) return;
    const { nodeId } = spare;
    roster.forgot(nodeId);
    operator.setUp(spare);
    const operation = { kind: 'addMember', nodeId, address: spare.members.at(-1)?.address ?? '' } as const;
    this.#steps.unshift(
      ...[...new Set([0, ...groupsOf(rest[0])])].map((groupIdx) => ({ groupIdx, operation })),
    );
  }

  /** What is to be done next; undefined if nothing is left. */
  get open(): string | undefined {
    const [step] = this.#steps;
    return step && `${step.operation.kind} of node ${step.operation.nodeId} in group ${step.groupIdx}`;
  }

  /** The group of the next step. */
  get groupIdx(): number {
    return this.#steps[0]?.groupIdx ?? 0;
  }

  goOn(): void {
    const { roster, operator, nowMs } = this.#world;
    const [step] = this.#steps;
    if (step === undefined || nowMs < this.#askedMs + RETRY_MS) return;
    const missed = this.#missedBefore(step);
    if (missed !== undefined) return void this.#steps.unshift(missed);
    const { groupIdx, operation } = step;
    const asked = this.#majority.filter((node) => roster.isBound(node, groupIdx));
    const at = asked[this.#attempts++ % asked.length];
    if (at === undefined) return;
    const next = (): void => {
      if (this.#steps[0] !== step) return;
      this.#steps.shift();
      this.hasAsked = false;
      this.#askedMs = -Infinity;
    };
    // An earlier call has succeeded, although its answer did not say so.
    if (this.#isInForce(step)) return next();
    const ended = (isDone: boolean): void => {
      if (isDone) next();
      else this.#askedMs = this.#world.nowMs;
    };
    const isAsked = operator.ask({ groupIdx, operation, at, options: { timeoutMs: CHANGE_MS }, ended });
    this.hasAsked ||= isAsked;
    // A process that dies does not answer.
    this.#askedMs = isAsked ? nowMs + CHANGE_MS : nowMs;
  }

  /** A change that was under way may have added the node to another group. Then it is refused to leave group 0. */
  #missedBefore({ groupIdx, operation }: Step): Step | undefined {
    if (groupIdx !== 0 || operation.kind !== 'removeMember') return undefined;
    const { roster, watcher } = this.#world;
    const other = [...watcher.logs.keys()].find(
      (each) =>
        each > 0 && roster.configuration(each).members.some(({ nodeId }) => nodeId === operation.nodeId),
    );
    return other === undefined ? undefined : { groupIdx: other, operation };
  }

  #isInForce({ groupIdx, operation: { kind, nodeId } }: Step): boolean {
    const { members, outgoing } = this.#world.roster.configuration(groupIdx);
    const role = members.find((member) => member.nodeId === nodeId)?.role;
    return outgoing === undefined && role === (kind === 'addMember' ? 'voter' : undefined);
  }
}
