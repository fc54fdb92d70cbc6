/** Asks the running processes of other nodes which code they have for a machine. */

import type { Definition, MachineReplica } from '@gaios/machine';
import type { AttemptOptions, MachineTarget } from '@gaios/handles/internal';
import {
  askMember,
  pollMembers,
  type Code,
  type MemberQuestion,
  type NodeRequest,
  type Survey,
  type VersionCode,
  type MachinesContext,
} from '@gaios/services/internal';

interface Router {
  ask(to: number, request: NodeRequest<'code'>, options: AttemptOptions): Promise<Code>;
}

interface Seen {
  code: Code | undefined;
  /** The peer was asked since it last came up. */
  isCurrent: boolean;
}

/** The code that is assumed for a node without the machine. */
const NO_CODE: Code = { holdsUpgrades: false, versions: [] };

export class PeerCode {
  readonly #context: MachinesContext;
  readonly #router: Router;
  /** What `meet` has found, by peer and smId. */
  readonly #seen = new Map<number, Map<number, Seen>>();

  constructor(context: MachinesContext, router: Router) {
    this.#context = context;
    this.#router = router;
  }

  own({ versions }: MachineReplica): Code {
    const strict = versions.all.filter(({ isStrict }) => isStrict);
    return {
      holdsUpgrades: this.#context.options.holdUpgrades,
      versions: strict.map((each) => versionCodeOf(each, versions.all[versions.all.indexOf(each) - 1])),
    };
  }

  /** Asks these nodes which code they have for a machine. This node may be among them. Never rejects. */
  survey(replica: MachineReplica, target: MachineTarget, nodeIds: readonly number[]): Promise<Survey<Code>> {
    return pollMembers(this.#context, nodeIds, this.#question(replica, target));
  }

  /** Asks each of these peers that is up for the code of a machine, but only once each time it comes up. Never rejects. */
  async meet(replica: MachineReplica, target: MachineTarget, nodeIds: readonly number[]): Promise<void> {
    const meet = async (nodeId: number): Promise<void> => {
      const machines = this.#seen.get(nodeId) ?? new Map<number, Seen>();
      const seen = machines.get(target.smId) ?? { code: undefined, isCurrent: false };
      if (seen.isCurrent) return;
      this.#seen.set(nodeId, machines.set(target.smId, seen));
      seen.isCurrent = true;
      const code = await askMember(this.#context, nodeId, this.#question(replica, target));
      if (code === undefined) seen.isCurrent = false;
      else seen.code = code;
    };
    await Promise.all(nodeIds.filter((nodeId) => nodeId !== this.#context.nodeId).map(meet));
  }

  /** What `meet` has last found. Undefined: the peer has not answered since this process began. */
  lastSeen(nodeId: number, smId: number): Code | undefined {
    return this.#seen.get(nodeId)?.get(smId)?.code;
  }

  /** Forgets what is known about a peer's code, since the peer may be another process now. */
  peerUp(nodeId: number): void {
    for (const seen of this.#seen.get(nodeId)?.values() ?? []) seen.isCurrent = false;
  }

  #question(replica: MachineReplica, { groupIdx, smId }: MachineTarget): MemberQuestion<Code> {
    return {
      own: () => this.own(replica),
      send: (nodeId, options) => this.#router.ask(nodeId, { kind: 'code', groupIdx, smId }, options),
      ifAbsent: { codes: ['NOT_DEPLOYED', 'UNKNOWN_STATE_MACHINE'], answer: NO_CODE },
    };
  }
}

const versionCodeOf = (definition: Definition, previous: Definition | undefined): VersionCode => ({
  version: definition.version,
  previous: previous?.version ?? 0,
  fields: definition.rules.fields ?? [],
  commands: definition.commands,
});

/** What a node has of a version. One with other fields is another class, whatever number it has. */
export const codeFor = (code: Code | undefined, { version, rules }: Definition): VersionCode | undefined =>
  code?.versions.find((each) => each.version === version && each.fields.join() === rules.fields?.join());

export const hasVersion = (code: Code | undefined, definition: Definition): boolean =>
  codeFor(code, definition) !== undefined;

/** The commands of a version that all of these nodes have. */
export const commonCommands = (codes: readonly (Code | undefined)[], definition: Definition): string[] =>
  definition.commands.filter((name) =>
    codes.every((code) => codeFor(code, definition)?.commands.includes(name)),
  );
