/** The program of one process, which checks what its callbacks and its `whileMaster` tasks are told (O22). */

import type { MasterTaskContext } from '@gaios/services/internal';
import { textOfMembers, violated } from '@gaios/testkit-base/internal';
import type { Node, NodeAddress, NodeOptions } from 'gaios/engine';
import { bothSides } from '../sim/checkers/memberships.ts';

export interface ProgramParts {
  readonly nodeId: number;
  /** What any process was told, by callback, group, incarnation and version. */
  readonly agreed: Map<string, string>;
  readonly tell: (text: string) => void;
  readonly count: (situation: string) => void;
  /** The node catches what a callback throws, so violations go here. */
  readonly failed: (error: unknown) => void;
}

export class Program {
  /** Set when `Node.run` has resolved. */
  node: Node | undefined;
  readonly #parts: ProgramParts;
  /** The incarnation of each group's latest replica. */
  readonly #lives = new Map<number, number>();
  /** The last version that each callback was told, by callback, group and incarnation. */
  readonly #told = new Map<string, number>();
  /** The versions of the masterships that the task for every group believes to have, by group. */
  readonly #working = new Map<number, number>();

  constructor(parts: ProgramParts) {
    this.#parts = parts;
  }

  get callbacks(): Pick<NodeOptions, 'onMasterChange' | 'onMembershipChange'> {
    return {
      onMasterChange: (...change) => this.#check(() => this.#masterChanged(...change)),
      onMembershipChange: (groupIdx, members, version) => {
        // As in any program that uses its node in the callback.
        if (this.node === undefined) {
          this.#parts.count('membership before the node runs');
          throw new ReferenceError('node is not defined');
        }
        this.#check(() => this.#membershipChanged(groupIdx, members, version));
      },
    };
  }

  /** The node makes a replica of the group. */
  starts(groupIdx: number, life: number): void {
    const before = this.#lives.get(groupIdx);
    if (before !== undefined) this.#parts.count(before === life ? 'group returns' : 'group is made anew');
    this.#lives.set(groupIdx, life);
  }

  runs(node: Node): void {
    this.node = node;
    if (node.status().groups.some(({ master }) => master?.isMine === true))
      this.#parts.count('master before the node runs');
    node.whileMaster((context) => this.#check(() => this.#works(context)));
  }

  /** Adds a task for the present incarnation of a group. */
  serve(groupIdx: number, life: number): void {
    this.node?.whileMaster(groupIdx, () =>
      this.#check(() => {
        if (this.#lives.get(groupIdx) !== life)
          this.#violated(`runs the task of incarnation ${life} of group ${groupIdx} in a later one`);
      }),
    );
  }

  /** Call this when nothing has changed for a while. The program must then know all that its node knows. */
  checkCurrent(): void {
    const node = this.node as Node;
    const mastered = new Map<number, number>();
    for (const { groupIdx, master } of node.status().groups) {
      const versions = { master: master?.recordedVersion, members: node.showMembership(groupIdx).version };
      for (const [what, version] of Object.entries(versions)) {
        const last = this.#told.get(this.#keyOf(what, groupIdx)) ?? 0;
        if (last !== version)
          this.#violated(`knows the ${what} ${last} of group ${groupIdx}, not ${version}`);
      }
      if (master?.isMine === true) mastered.set(groupIdx, master.version);
    }
    const [works, isMaster] = [this.#working, mastered].map((each) =>
      [...each].map(String).toSorted().join(' '),
    );
    if (works !== isMaster) this.#violated(`works as the master of [${works}], and is that of [${isMaster}]`);
  }

  #masterChanged(groupIdx: number, master: number, version: number): void {
    if (this.node === undefined)
      this.#violated(`is told the master of group ${groupIdx} before it has the node`);
    this.#heard('master', groupIdx, version, `${master}`);
  }

  #membershipChanged(groupIdx: number, members: readonly NodeAddress[], version: number): void {
    const text = textOfMembers(members);
    this.#heard('members', groupIdx, version, text);
    // A call that has waited for the start may concern a group that has left since.
    if (this.node?.status().groups.some((group) => group.groupIdx === groupIdx) !== true) return;
    const membership = this.node.showMembership(groupIdx);
    if (membership.outgoing !== undefined) this.#parts.count('joint configuration');
    const needed = textOfMembers(bothSides(membership));
    if (text !== needed) this.#violated(`is told ${text} for group ${groupIdx}, which needs ${needed}`);
  }

  #heard(what: string, groupIdx: number, version: number, text: string): void {
    const { nodeId, agreed, tell } = this.#parts;
    const key = this.#keyOf(what, groupIdx);
    tell(`node ${nodeId} is told version ${version} of ${key}: ${text}`);
    const last = this.#told.get(key) ?? 0;
    if (version <= last) this.#violated(`is told version ${version} of ${key} after ${last}`);
    this.#told.set(key, version);
    const known = agreed.get(`${key}/${version}`) ?? text;
    agreed.set(`${key}/${version}`, known);
    if (known !== text)
      this.#violated(`is told ${text} as version ${version} of ${key}, and others ${known}`);
  }

  #works({ groupIdx, version, signal }: MasterTaskContext): void {
    if (this.#working.has(groupIdx)) this.#violated(`runs its task twice in group ${groupIdx}`);
    this.#working.set(groupIdx, version);
    signal.addEventListener('abort', () => this.#working.delete(groupIdx));
  }

  #keyOf(what: string, groupIdx: number): string {
    return `the ${what} of group ${groupIdx}.${this.#lives.get(groupIdx)}`;
  }

  #check(rule: () => void): void {
    try {
      rule();
    } catch (error) {
      this.#parts.failed(error);
    }
  }

  #violated(sentence: string): never {
    return violated('callbacks', `node ${this.#parts.nodeId} ${sentence}`);
  }
}
