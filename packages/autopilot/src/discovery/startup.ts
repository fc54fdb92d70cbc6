/**
 * The start of a node with the option `discover`, before its engine runs: it finds its address, its id and its cluster
 * (packages/autopilot/README.md, "Discovery"). The result takes the place of the options `nodeId` and `nodes`.
 *
 * A cluster is bootstrapped by one node, as its only voter. The others join it like any later node, so the first nodes need no
 * agreement on a list. No node is ready before the groups have more voters (autopilot/permits.ts).
 */

import { boundStorage, memberOf, type Configuration } from '@gaios/core';
import {
  ClusterIdentity,
  decodeRecord,
  emptyFolderAdvice,
  encodeRecord,
  fencedBy,
  fencedLine,
  NodeRecordKeeper,
  sleep,
  storedIncarnation,
  supersedes,
  type AnsweringNode,
  type CheckedOptions,
  type Telemetry,
} from '@gaios/engine/internal';
import {
  GaiosError,
  printable,
  type Clock,
  type LogStorage,
  type PeerAddress,
  type Random,
} from '@gaios/sm-base';
import type { DiscoveryPorts } from '@gaios/sm-base/internal';
import { FORGOTTEN, type Answer, type MemberInfo } from './process-info.ts';
import { Discovery } from './discovery.ts';
import { allOrUntil, EmptyNode, ROUNDS } from './empty-node.ts';
import { OwnAddress, type AddressOptions } from './own-address.ts';
import { copiesIn, successorOf } from './successor.ts';

/** The backups of the cluster, as a node sees them that may bootstrap it. */
export interface BootstrapBackups {
  /** Resolves with whether the cluster is to be bootstrapped from them. Rejects if it must not be bootstrapped beside them. */
  find(): Promise<boolean>;
  /** Fills the empty folder from them, with this node as the only member of every group. */
  restore(self: PeerAddress): Promise<void>;
}

/** How a node with a pending repair learns what has happened while it was down. */
export interface Inquiry {
  askAll(): Promise<readonly { readonly member?: AnsweringNode | undefined }[]>;
  readonly clock: Clock;
  /** No answer of `askAll` is older than this. */
  readonly roundMs: number;
}

export interface StartupParts extends DiscoveryPorts, AddressOptions {
  readonly options: CheckedOptions;
  readonly clock: Clock;
  readonly random: Random;
  readonly telemetry: Pick<Telemetry, 'log'>;
  readonly backups: BootstrapBackups | undefined;
  /** Applies or discards a pending repair. Resolves with whether there was one. */
  readonly applyRepair: (storage: LogStorage, inquiry: Inquiry) => Promise<boolean>;
  /** Ends the wait of an empty or fenced node, which then rejects with its reason. */
  readonly signal?: AbortSignal | undefined;
  /** Tells why the node waits, or that it has no reason worth telling. */
  readonly onWait: (why: string | undefined) => void;
}

export interface Startup {
  readonly options: Pick<CheckedOptions, 'nodeId' | 'nodes' | 'bootstrap'>;
  readonly storage: LogStorage;
  readonly ownAddress: OwnAddress;
  /** The node has joined or bootstrapped its cluster at this start. */
  readonly isNew: boolean;
  /** What members have answered. */
  readonly answers: readonly Answer[];
  readonly discovery: Discovery;
}

/** A disk that is open. */
interface Disk {
  readonly storage: LogStorage;
  /** Undefined if the disk has nothing of the log of group 0. */
  readonly group0: Configuration | undefined;
  readonly isEmpty: boolean;
  readonly info: MemberInfo;
}

/** May wait for ever. If it rejects, the storage is closed, and the caller has to close the transport. */
export const findCluster = async (parts: StartupParts): Promise<Startup> => {
  const starting = new StartingNode(parts);
  try {
    return await starting.run();
  } catch (error) {
    await starting.disk?.storage.close().catch(() => {});
    throw error;
  }
};

class StartingNode {
  disk: Disk | undefined;
  readonly #parts: StartupParts;
  readonly #discovery: Discovery;
  #ownAddress!: OwnAddress;

  constructor(parts: StartupParts) {
    this.#parts = parts;
    this.#discovery = new Discovery(parts.discover, parts, parts.options.tuning.silentAfterMs);
  }

  async run(): Promise<Startup> {
    const nodeId = this.#parts.folder.nodeId();
    const disk = nodeId === undefined ? undefined : await this.#open(nodeId);
    await this.#listen(disk);
    return (disk?.group0 === undefined ? undefined : await this.#return(disk)) ?? this.#beginEmpty();
  }

  async #listen(disk: Disk | undefined): Promise<void> {
    const { clock, options, signal, onWait } = this.#parts;
    const own = disk?.group0 && memberOf(disk.group0, disk.info.nodeId)?.address;
    const others = disk?.group0?.members.flatMap(({ address }) => (address === own ? [] : address)) ?? [];
    this.#ownAddress = new OwnAddress(
      this.#discovery,
      this.#parts,
      own === undefined ? undefined : { own, others },
    );
    for (;;) {
      await this.#discovery.lookup.refresh('urgent');
      const why = await this.#ownAddress.whyUnknown();
      onWait(why && printable(why));
      if (why === undefined) return this.#ownAddress.listen();
      // A registry with a TCP check lists a node only once its port is open.
      await this.#ownAddress.openListenAddress();
      await sleep(clock, options.tuning.silentAfterMs / ROUNDS);
      signal?.throwIfAborted();
    }
  }

  /** A node with data does not wait for its cluster. Undefined: the cluster has forgotten it, and the data is set aside. */
  async #return(disk: Disk): Promise<Startup | undefined> {
    const { clock, options, telemetry } = this.#parts;
    const info = this.#introduceAs(disk.info);
    const { lookup } = this.#discovery;
    // The first call of a cloud's API is often slow or refused. Without addresses, this node could not hear that it was replaced.
    if (lookup.problem !== undefined) await lookup.lookNow();
    const asked = lookup.addresses.map((address) => this.#discovery.ask(address, info));
    const replies = await allOrUntil(asked, ({ answer }) => answer?.leader !== undefined, {
      clock,
      graceMs: 0,
    });
    const answers = replies.flatMap(({ answer }) => answer ?? []);
    const standing = answers.find((answer) => answer.standing !== undefined)?.standing;
    const { nodeId } = disk.info;
    if (standing === 'removed') {
      const detail = `node ${nodeId} was removed from its cluster by an operator. To let it join as a new node, ${emptyFolderAdvice(nodeId)}`;
      throw new GaiosError('NOT_A_MEMBER', detail, { facts: { nodeId } });
    }
    if (standing !== 'forgotten') {
      const hadRepair = await this.#parts.applyRepair(disk.storage, {
        askAll: async () => withoutCopies(disk, await this.#askAll(disk)),
        clock,
        roundMs: options.tuning.silentAfterMs / ROUNDS,
      });
      const current = hadRepair ? await describe(disk.storage) : disk;
      this.#introduceAs(current.info);
      await this.#waitWhileFenced(current, answers);
      return this.#startup(current, current.group0?.members ?? [], { answers });
    }
    telemetry.log('warn', 'the cluster has replaced this node, so it sets its data aside, and joins anew', {
      nodeId,
    });
    await this.#setAside(FORGOTTEN);
    return undefined;
  }

  /**
   * Asks the discovered nodes and the members, and waits for each of them. A silent host takes seconds, in which much can
   * change. So all are then asked again, and have one round to correct their answers.
   */
  async #askAll({ info, group0 }: Disk): Promise<Answer[]> {
    const { clock, options } = this.#parts;
    const { lookup, token } = this.#discovery;
    await lookup.refresh('urgent');
    const question = this.#introduceAs(info);
    const addresses = new Set([
      ...lookup.addresses,
      ...(group0?.members ?? []).map(({ address }) => address),
    ]);
    const answers = new Map<string, Answer>();
    const ask = async (address: string): Promise<void> => {
      const { answer } = await this.#discovery.ask(address, question);
      if (answer !== undefined && answer.token !== token) answers.set(address, answer);
    };
    const askEach = (): Promise<unknown> => Promise.all([...addresses].map(ask));
    await askEach();
    await Promise.race([askEach(), sleep(clock, options.tuning.silentAfterMs / ROUNDS)]);
    return [...answers.values()];
  }

  /** A node whose cluster was repaired without it waits for ever, unless the repair turns out to be one of copies. */
  async #waitWhileFenced(disk: Disk, first: readonly Answer[]): Promise<void> {
    const { clock, options, signal, onWait } = this.#parts;
    const { storage, group0, info: own } = disk;
    const { past = {}, ...record } = decodeRecord(await storage.nodeRecord());
    let known = fencedBy(past, own);
    const isSuspect = known !== undefined || first.some(({ member }) => member && supersedes(member, own));
    if (group0 === undefined || !isSuspect) return;
    for (let earlier = first; ; earlier = []) {
      const address = successorOf({
        own,
        group0,
        answers: [...earlier, ...(await this.#askAll(disk))],
        known,
      });
      const fenced = address === undefined ? undefined : { clusterId: own.clusterId, address };
      if (address !== known) await storage.commit([], encodeRecord({ ...record, past: { ...past, fenced } }));
      known = address;
      onWait(address && fencedLine(address));
      if (address === undefined) return;
      await sleep(clock, options.tuning.silentAfterMs / 2);
      signal?.throwIfAborted();
    }
  }

  async #beginEmpty(): Promise<Startup> {
    const { options, clock, folder, backups, telemetry, onWait } = this.#parts;
    const veto = !options.bootstrap
      ? 'has `bootstrap: false`'
      : folder.hasSetAside()
        ? 'keeps data of a cluster in a folder that it has set aside (docs/recovery.md)'
        : undefined;
    const outcome = await new EmptyNode({
      options,
      clock,
      discovery: this.#discovery,
      ownAddress: this.#ownAddress,
      veto,
      folder,
      signal: this.#parts.signal,
      hasBackups: async () => (await backups?.find()) === true,
      onWait: (why) => onWait(why && printable(why)),
    }).run();
    onWait(undefined);
    this.#introduceAs(undefined);
    const nodeId = outcome.kind === 'joined' ? outcome.nodeId : (this.disk?.info.nodeId ?? 1);
    const fromBackups = outcome.kind === 'bootstrap' && outcome.fromBackups;
    // An earlier start may have ended between getting an id and learning anything.
    const isUsable =
      this.disk?.info.nodeId === nodeId && (outcome.kind === 'bootstrap' ? !fromBackups : this.disk.isEmpty);
    if (!isUsable) await this.#setAside('its node had not finished joining');
    const self = { nodeId, address: this.#ownAddress.advertised };
    if (outcome.kind === 'bootstrap') {
      telemetry.log(
        'info',
        `this node bootstraps the cluster${fromBackups ? ' from its backups' : ''}`,
        self,
      );
      if (fromBackups) await backups?.restore(self);
    } else telemetry.log('info', 'this node joins the cluster', self);
    const disk = this.disk ?? (await this.#open(nodeId));
    if (outcome.kind === 'bootstrap')
      return this.#startup(disk, [{ ...self, role: 'voter' }], { isNew: true, bootstrap: !fromBackups });
    // The roles follow from the log. Until this node has that, any of the others may be the one to learn it from.
    const members = (outcome.answer.members ?? []).map((member) => ({
      ...member,
      role: member.nodeId === nodeId ? ('learner' as const) : ('voter' as const),
    }));
    return this.#startup(disk, members, { isNew: true, answers: [outcome.answer] });
  }

  #startup(
    { storage, info: { nodeId } }: Disk,
    members: CheckedOptions['nodes'],
    { isNew = false, bootstrap = false, answers = [] as readonly Answer[] },
  ): Startup {
    const ownAddress = this.#ownAddress;
    const role = members.find((member) => member.nodeId === nodeId)?.role ?? 'learner';
    const others = members.filter((member) => member.nodeId !== nodeId);
    const self = {
      nodeId,
      role,
      // Each handshake reads this, and a later lookup may correct it.
      get address(): string {
        return ownAddress.advertised;
      },
    };
    const nodes = [
      ...others.map((each) => ({ nodeId: each.nodeId, address: each.address, role: each.role })),
      self,
    ];
    return {
      options: { nodeId, nodes, bootstrap },
      storage,
      ownAddress,
      isNew,
      answers,
      discovery: this.#discovery,
    };
  }

  /** Answers with this info until the engine runs, and returns it. */
  #introduceAs(member: MemberInfo | undefined): Answer {
    const info = { token: this.#discovery.token, address: this.#ownAddress.advertised, member };
    this.#discovery.answerWith(() => info);
    return info;
  }

  async #open(nodeId: number): Promise<Disk> {
    const storage = await this.#parts.folder.open(nodeId);
    try {
      this.disk = await describe(storage);
      return this.disk;
    } catch (error) {
      await storage.close().catch(() => {});
      throw error;
    }
  }

  async #setAside(why: string): Promise<void> {
    const { disk } = this;
    this.disk = undefined;
    try {
      disk?.storage.setAside?.(why);
    } finally {
      await disk?.storage.close();
    }
  }
}

/** A copy for staging has the disks of the lost nodes too, but it does not show that they have returned. */
const withoutCopies = ({ info: own, group0 }: Disk, answers: readonly Answer[]): Answer[] => {
  const copyIds = group0 === undefined ? [] : copiesIn({ own, group0, answers });
  return answers.filter(({ member }) => member === undefined || !copyIds.includes(member.clusterId));
};

const describe = async (storage: LogStorage): Promise<Disk> => {
  const { identity } = storage;
  const rows = await storage.groups();
  const configurations = new Map(
    rows.map((row) => [row.groupIdx, storedIncarnation({ stored: row, tail: [] }).configuration]),
  );
  const zero = configurations.get(0);
  const record = new NodeRecordKeeper(decodeRecord(await storage.nodeRecord()), () => {});
  const { affiliation } = new ClusterIdentity(identity, record, () => zero);
  const { nodeId, storageId } = identity;
  const isBound = [...configurations.values()].some(
    (each) => each && boundStorage(each, nodeId) === storageId,
  );
  return {
    storage,
    group0: affiliation.hasLog ? zero : undefined,
    isEmpty: rows.length === 0 && affiliation.clusterId === 0,
    info: { nodeId, storageId, isBound, ...affiliation },
  };
};
