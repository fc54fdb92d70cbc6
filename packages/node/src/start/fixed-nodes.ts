/** The second stage of a start with fixed `nodes`: what the node settles with its disk and its peers before its engine runs. */

import { ROUNDS, type Inquiry } from '@gaios/autopilot/internal';
import { refusal } from '@gaios/backups/internal';
import { timeText } from '@gaios/backups/util/internal';
import type { Configuration, StoredReplica } from '@gaios/core';
import {
  bootstrapsAlone,
  checkGrowth,
  decodeRecord,
  endOf,
  PeerInquiry,
  sleep,
  storedIncarnation,
  type CheckedOptions,
  type RuntimePorts,
} from '@gaios/engine/internal';
import type { NodeOptions, PendingRepair } from '@gaios/operations/internal';
import { printable, type PeerAddress } from '@gaios/sm-base';
import { DestinationReader } from './destination.ts';

/** How many rounds an empty node gives the destination to answer, and pauses before it tries again. A second by default. */
const PAUSE_ROUNDS = 4;

type Backups = NonNullable<NodeOptions['backups']>;

/** For the wait of an empty node that cannot read the destination of its backups. */
export interface Waiting {
  /** Ends the wait with its reason. */
  readonly signal: AbortSignal | undefined;
  readonly onWait: (why: string) => Promise<void>;
}

export class FixedStart {
  readonly #options: CheckedOptions;
  readonly #ports: RuntimePorts;
  /** Few starts need one. */
  #inquiry: PeerInquiry | undefined;

  constructor(options: CheckedOptions, ports: RuntimePorts) {
    this.#options = options;
    this.#ports = ports;
  }

  /** The ports for the engine. */
  get ports(): RuntimePorts {
    return this.#inquiry === undefined ? this.#ports : { ...this.#ports, transport: this.#inquiry };
  }

  /** Rejects with INVALID_OPTIONS if the cluster has outgrown the options. */
  async checkOptions(): Promise<void> {
    if (!bootstrapsAlone(this.#options)) return;
    for (const [groupIdx, { members, outgoing = [] }] of await this.#configurations())
      checkGrowth(this.#options, groupIdx, [...members, ...outgoing], 'and start it again');
  }

  async applyRepair(pending: PendingRepair): Promise<void> {
    const inquiry: Inquiry = {
      askAll: async () => (await this.#askAll()).map((member) => ({ member })),
      roundMs: this.#roundMs,
      clock: this.#ports.clock,
    };
    // Another survivor that asks now has to hear that this node has applied the repair.
    if ((await pending.apply(inquiry)) && this.#inquiry !== undefined) await this.#introduce();
  }

  /**
   * For people: why this node must not bootstrap a cluster, if it has no log, and has found that a cluster exists.
   * Rejects with BACKUPS_EXIST if it has no peer to wait for.
   */
  async whyNoBootstrap(
    stored: ReadonlyMap<number, StoredReplica>,
    hasCheckpoints: boolean,
    backups: NodeOptions['backups'],
    waiting: Waiting,
  ): Promise<string | undefined> {
    const { bootstrap, isBootstrapTrusted, nodes } = this.#options;
    if (!bootstrap || isBootstrapTrusted) return undefined;
    if ([...stored.values()].some((replica) => endOf(replica) > 0)) return undefined;
    if (hasCheckpoints) return BESIDE_CHECKPOINTS;
    const besideOwn = backups && (await this.#besideBackups(backups, waiting));
    if (besideOwn !== undefined) return besideOwn;
    // Any other voter would refuse the bootstrap, but a learner has no say in it.
    if (!bootstrapsAlone(this.#options) || nodes.length === 1) return undefined;
    const learner = (await this.#askAll()).find(({ hasLog }) => hasLog);
    return learner && besideLearner(learner.nodeId);
  }

  /**
   * The destination matters only to a node that may bootstrap. So a node that cannot read it asks its peers, and goes on
   * with both until the destination answers or a peer has the log. This may take for ever.
   */
  async #besideBackups(backups: Backups, { signal, onWait }: Waiting): Promise<string | undefined> {
    const [{ clusterName, nodes }, { clock }] = [this.#options, this.#ports];
    const reader = new DestinationReader(backups, clusterName, clock);
    const pauseMs = PAUSE_ROUNDS * this.#roundMs;
    try {
      await reader.read(pauseMs);
      while (reader.survey === undefined) {
        const member = nodes.length > 1 ? (await this.#askAll()).find(({ hasLog }) => hasLog) : undefined;
        if (reader.survey !== undefined) break;
        if (member !== undefined) return besideMember(member.nodeId);
        await onWait(`${reader.problem}. ${nodes.length > 1 ? UNTIL_READ_OR_JOINED : UNTIL_READ}`);
        await sleep(clock, pauseMs);
        signal?.throwIfAborted();
        await reader.read(pauseMs);
      }
    } finally {
      reader.close();
    }
    const { cluster, survey } = reader;
    const [latest] = survey.all;
    if (latest === undefined) return undefined;
    // A node with peers only waits, because it may merely have got a new disk, and its peers may start later.
    if (nodes.length > 1) return besideBackups(cluster.to, latest.lastMs);
    throw refusal(cluster, latest, 'Check `dataDir`, and that its volume is mounted', survey);
  }

  get #roundMs(): number {
    return this.#options.tuning.silentAfterMs / ROUNDS;
  }

  async #askAll(): ReturnType<PeerInquiry['askAll']> {
    const peers = await this.#introduce();
    return this.#inquiry!.askAll(peers);
  }

  /** Resolves with the peers. As for the engine, an address in the log counts before that in the options. */
  async #introduce(): Promise<PeerAddress[]> {
    const { nodeId: self, nodes, tuning } = this.#options;
    const configurations = await this.#configurations();
    this.#inquiry ??= new PeerInquiry({
      ...this.#ports,
      address: nodes.find(({ nodeId }) => nodeId === self)?.address ?? '',
      timeoutMs: tuning.silentAfterMs / 2,
      roundMs: this.#roundMs,
    });
    this.#inquiry.introduceAs(decodeRecord(await this.#ports.storage.nodeRecord()), configurations.get(0));
    const known = [...configurations.values()].flatMap(({ members, outgoing = [] }) => [
      ...outgoing,
      ...members,
    ]);
    const peers = new Map([...nodes, ...known].map(({ nodeId, address }) => [nodeId, { nodeId, address }]));
    peers.delete(self);
    return [...peers.values()];
  }

  async #configurations(): Promise<Map<number, Configuration>> {
    const entries = (await this.#ports.storage.groups()).flatMap((stored) => {
      const { historyId, configuration } = storedIncarnation({ stored, tail: [] });
      return historyId === 0 || configuration === undefined
        ? []
        : [[stored.groupIdx, configuration] as const];
    });
    return new Map(entries);
  }
}

const UNTIL_READ = 'This node starts as soon as it can read the destination';
const UNTIL_READ_OR_JOINED = `${UNTIL_READ}, or reaches a node that has the log`;

const BESIDE_CHECKPOINTS =
  'this node has no log, and bootstraps no cluster, because its data folder has the checkpoints of a cluster that exists. It joins as soon as it reaches a node that has the log. If no node has the log any more, restore the cluster from these checkpoints or from a backup (docs/recovery.md, "All nodes have lost their logs")';

const besideBackups = (to: string, lastMs: number): string =>
  `this node has no data, and bootstraps no cluster, because ${printable(to)} has the backups of a cluster that exists, last written at ${timeText(lastMs)}. It joins as soon as it reaches a node that has the log. If all nodes are empty, check \`dataDir\`, and that its volume is mounted. If the data are lost, restore the cluster. To begin without them, name another destination (docs/backups.md, "When all nodes are lost")`;

const besideMember = (nodeId: number): string =>
  `this node has no data, and bootstraps no cluster, because node ${nodeId} has the log of a cluster that exists. It waits to join that cluster`;

const besideLearner = (nodeId: number): string =>
  `this node has no data, and bootstraps no cluster, because node ${nodeId} has the log of a cluster that exists. If this node was its only voter, start it on its old folder, or repair the cluster (docs/recovery.md, "A quorum is lost for good"). To begin a new cluster on purpose, start all nodes on new folders`;
