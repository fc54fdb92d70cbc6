/** Asks the running processes of other nodes which code they have for a machine. */

import type { Definition, MachineReplica } from '@gaios/machine';
import type { AttemptOptions, MachineTarget } from '@gaios/handles/internal';
import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import type { Code, NodeRequest, VersionCode, MachinesContext } from '@gaios/services/internal';

interface Router {
  ask(to: number, request: NodeRequest<'code'>, options: AttemptOptions): Promise<Code>;
}

/** The code that each node has. It is undefined for a node that is down, or has not answered. */
export type Survey = ReadonlyMap<number, Code | undefined>;

interface Seen {
  code: Code | undefined;
  /** The peer was asked since it last came up. */
  isCurrent: boolean;
}

const ANSWER_MS = 1_000;
/** The code that is assumed for a node without the machine. */
const NO_CODE: Code = { holdsUpgrades: false, versions: [] };
const MEANS_NO_CODE: ReadonlySet<ErrorCode> = new Set(['NOT_DEPLOYED', 'UNKNOWN_STATE_MACHINE']);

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
  async survey(replica: MachineReplica, target: MachineTarget, nodeIds: readonly number[]): Promise<Survey> {
    const codeOf = async (nodeId: number): Promise<Code | undefined> =>
      nodeId === this.#context.nodeId ? this.own(replica) : this.#ask(nodeId, target);
    return new Map(await Promise.all(nodeIds.map(async (nodeId) => [nodeId, await codeOf(nodeId)] as const)));
  }

  /** Asks each of these peers that is up for the code of a machine, but only once each time it comes up. Never rejects. */
  async meet(target: MachineTarget, nodeIds: readonly number[]): Promise<void> {
    const meet = async (nodeId: number): Promise<void> => {
      const machines = this.#seen.get(nodeId) ?? new Map<number, Seen>();
      const seen = machines.get(target.smId) ?? { code: undefined, isCurrent: false };
      if (seen.isCurrent) return;
      this.#seen.set(nodeId, machines.set(target.smId, seen));
      seen.isCurrent = true;
      const code = await this.#ask(nodeId, target);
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

  async #ask(nodeId: number, { groupIdx, smId }: MachineTarget): Promise<Code | undefined> {
    if (!this.#context.peers.liveness.isUp(nodeId)) return undefined;
    try {
      return await this.#router.ask(nodeId, { kind: 'code', groupIdx, smId }, { timeoutMs: ANSWER_MS });
    } catch (error) {
      return error instanceof GaiosError && MEANS_NO_CODE.has(error.code) ? NO_CODE : undefined;
    }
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
