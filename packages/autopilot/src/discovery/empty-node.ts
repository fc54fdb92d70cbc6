/** Asks the discovered nodes round after round, until this empty node may join their cluster, or bootstrap one. */

import { sleep, type CheckedOptions } from '@gaios/engine/internal';
import type { Clock } from '@gaios/sm-base';
import type { NodeFolder } from '@gaios/sm-base/internal';
import type { Answer, ProcessInfo, EmptyInfo } from './process-info.ts';
import { choose, type Choice } from './choice.ts';
import type { Discovery, Reply } from './discovery.ts';
import { ADDRESSES_MAX, type LookupResult } from './lookup.ts';
import type { OwnAddress } from './own-address.ts';

export interface EmptyNodeParts {
  readonly options: Pick<CheckedOptions, 'replicas' | 'tuning'>;
  readonly clock: Clock;
  readonly discovery: Discovery;
  readonly ownAddress: Pick<OwnAddress, 'advertised' | 'problem' | 'spellings' | 'update'>;
  readonly veto: string | undefined;
  readonly folder: Pick<NodeFolder, 'hasMet' | 'noteMet'>;
  readonly signal?: AbortSignal | undefined;
  /** Resolves with whether there are backups to bootstrap the cluster from. Rejects if there are some that must not be used. */
  readonly hasBackups: () => Promise<boolean>;
  /** Called in each round, with undefined if the wait is about to end. */
  readonly onWait: (why: string | undefined) => void;
}

export type Outcome =
  | { readonly kind: 'joined'; readonly nodeId: number; readonly answer: Answer }
  | { readonly kind: 'bootstrap'; readonly fromBackups: boolean };

/** What a round has seen. */
interface Evidence {
  readonly beganMs: number;
  /** The lookup whose addresses were asked. */
  readonly lookup: LookupResult;
  readonly others: readonly Answer[];
}

interface Backing {
  readonly candidate: string;
  readonly isUnanimous: boolean;
  sinceMs: number;
  hasBackups?: boolean;
}

/** How many rounds there are in `silentAfterMs`. */
export const ROUNDS = 20;
/** For how many times `silentAfterMs` an address is still asked. DNS may leave out a node for a while. */
const REMEMBERED = 3;

const MET_WITHOUT_BACKUPS =
  'no cluster is bootstrapped, because a node has met one whose nodes are all gone now, or has found its backups, and this node has no backup to start from. All nodes need the same destination. If a data folder is left, start its node. To begin again without the data, start all nodes on empty folders';

const MET_SURVIVOR =
  'has waited beside a node with data, which may be stopped for a repair. Start that node again. If no node has data any more, start all nodes on empty folders';

export class EmptyNode {
  readonly #parts: EmptyNodeParts;
  /** When each address was last discovered, or has last asked this node. */
  readonly #seenMs = new Map<string, number>();
  #empty: EmptyInfo;
  #isDiscovered = false;
  /** Since when a node with data has answered in every round, whose cluster has no leader. */
  #besideDataSinceMs = Infinity;
  /** What this node has chosen in every round since that time. */
  #backing: Backing | undefined;
  /** When the last round began. */
  #roundMs = -Infinity;

  constructor(parts: EmptyNodeParts) {
    this.#parts = parts;
    this.#empty = { veto: this.#veto };
  }

  /** Rejects as `hasBackups` does. */
  async run(): Promise<Outcome> {
    const { discovery, clock, options } = this.#parts;
    discovery.answerWith((asker) => {
      this.#saw(asker.address);
      this.#heard(asker);
      return this.#info;
    });
    for (;;) {
      this.#parts.signal?.throwIfAborted();
      const outcome = await this.#round();
      if (outcome !== undefined) return outcome;
      await sleep(clock, options.tuning.silentAfterMs / ROUNDS);
    }
  }

  get #info(): ProcessInfo {
    return {
      token: this.#parts.discovery.token,
      address: this.#parts.ownAddress.advertised,
      empty: this.#empty,
    };
  }

  #saw(address: string): void {
    if (this.#seenMs.has(address) || this.#seenMs.size < 2 * ADDRESSES_MAX)
      this.#seenMs.set(address, this.#parts.clock.monotonicMs());
  }

  /** A node that is not empty ends this node's backing at once, since a candidate may be asking just now. */
  #heard({ empty, member }: ProcessInfo): void {
    if (empty !== undefined) return;
    this.#empty = { ...this.#empty, backs: undefined, ...(member !== undefined && { hasMet: true }) };
    this.#backing = undefined;
  }

  async #round(): Promise<Outcome | undefined> {
    const { discovery, ownAddress, clock, options } = this.#parts;
    const beganMs = clock.monotonicMs();
    await discovery.lookup.refresh('urgent', options.tuning.silentAfterMs / ROUNDS);
    await ownAddress.update();
    const { addresses, latest: lookup, problem } = discovery.lookup;
    const sinceMs = clock.monotonicMs() - REMEMBERED * options.tuning.silentAfterMs;
    for (const [address, seenMs] of this.#seenMs) if (seenMs < sinceMs) this.#seenMs.delete(address);
    for (const address of addresses) this.#saw(address);
    const ownAddresses = ownAddress.spellings;
    const isReached = discovery.reachedAt === ownAddress.advertised;
    const asked = [...this.#seenMs.keys()].map((address) =>
      this.#ask(address, isReached && ownAddresses.includes(address)),
    );
    // An address that is silent must not hold up a node that can join.
    const replies = await allOrUntil(asked, ({ answer }) => answer?.leader !== undefined, {
      clock,
      graceMs: options.tuning.silentAfterMs / ROUNDS,
    });
    for (const { address, answer } of replies) {
      const isHere = answer ? answer.token === discovery.token : isReached && ownAddresses.includes(address);
      this.#isDiscovered ||= isHere && addresses.includes(address);
    }
    const choice = choose({
      own: this.#info,
      replicas: options.replicas,
      problem: addresses.length === 0 ? problem : undefined,
      isDiscovered: this.#isDiscovered,
      ownAddresses,
      isReached,
      replies,
    });
    const others = replies.flatMap(({ answer }) =>
      answer && answer.token !== discovery.token ? answer : [],
    );
    return this.#act(choice, { beganMs, lookup, others });
  }

  /** Without hairpin NAT, a question to this node's own address hangs, and would make every round too slow to count. */
  #ask(address: string, isOwn: boolean): Promise<Reply> {
    const { discovery, clock, options } = this.#parts;
    const reply = discovery.ask(address, this.#info);
    void reply.then(({ answer }) => answer && this.#heard(answer));
    if (!isOwn || discovery.ownAddresses.has(address)) return reply;
    const overdue = sleep(clock, options.tuning.silentAfterMs / ROUNDS);
    return Promise.race([reply, overdue.then(() => ({ address, problem: 'no answer in time' }))]);
  }

  async #act(choice: Choice, evidence: Evidence): Promise<Outcome | undefined> {
    this.#noteBacking(choice, evidence);
    this.#noteData(choice, evidence.beganMs);
    if (choice.kind === 'back' && choice.isUnanimous) return this.#agree(choice, evidence);
    if (choice.kind === 'join') return this.#join(choice);
    this.#wait(choice.kind === 'wait' ? choice.why : 'the empty nodes do not all discover each other');
    return undefined;
  }

  /** A failing lookup or a port on loopback may be the cause of any other reason, so both are told, too. */
  #wait(why: string | undefined): void {
    const { discovery, ownAddress, onWait } = this.#parts;
    const reasons = new Set([ownAddress.problem, discovery.lookup.problem, why].filter(Boolean));
    onWait([...reasons].join('; ') || undefined);
  }

  /**
   * An old answer of `discover` is good enough to back a candidate, but it may lack a node with data. So a backing is
   * confirmed only by a lookup that began when the backing had lasted for `silentAfterMs`.
   */
  #noteBacking(choice: Choice, { beganMs, lookup }: Evidence): void {
    const { silentAfterMs } = this.#parts.options.tuning;
    const nowMs = this.#parts.clock.monotonicMs();
    if (choice.kind !== 'back') this.#backing = undefined;
    else if (
      this.#backing?.candidate !== choice.candidate ||
      this.#backing.isUnanimous !== choice.isUnanimous
    )
      this.#backing = { ...choice, sinceMs: nowMs };
    // A process that was paused gets old answers.
    else if (Math.max(nowMs - beganMs, beganMs - this.#roundMs) >= silentAfterMs)
      this.#backing.sinceMs = nowMs;
    this.#roundMs = beganMs;
    const isConfirmed = lookup.beganMs >= (this.#backing?.sinceMs ?? Infinity) + silentAfterMs;
    this.#empty = { ...this.#empty, backs: this.#backing?.candidate, isConfirmed };
  }

  /**
   * The survivors of a lost quorum have newer data than any backup, and their repair stops them. So a node that has waited
   * beside them bootstraps nothing, even after a restart. A node that has only seen its cluster stop may still restore it.
   */
  #noteData(choice: Choice, nowMs: number): void {
    const { folder, options } = this.#parts;
    const isBesideData = choice.kind === 'wait' && choice.isBesideData === true;
    this.#besideDataSinceMs = isBesideData ? Math.min(this.#besideDataSinceMs, nowMs) : Infinity;
    if (nowMs < this.#besideDataSinceMs + options.tuning.silentAfterMs) return;
    folder.noteMet();
    this.#empty = { ...this.#empty, veto: this.#veto };
  }

  get #veto(): string | undefined {
    return this.#parts.veto ?? (this.#parts.folder.hasMet() ? MET_SURVIVOR : undefined);
  }

  async #join({ clusterId, leader }: Choice & { kind: 'join' }): Promise<Outcome | undefined> {
    const { answer, problem } = await this.#parts.discovery.ask(leader, { ...this.#info, joins: clusterId });
    if (answer?.nodeId !== undefined) return { kind: 'joined', nodeId: answer.nodeId, answer };
    this.#wait(
      problem === undefined ? answer?.waitsFor : `the leader at ${leader} cannot add this node: ${problem}`,
    );
    return undefined;
  }

  async #agree(
    { candidate, needsBackup }: Choice & { kind: 'back' },
    evidence: Evidence,
  ): Promise<Outcome | undefined> {
    const agreed = this.#backing!;
    // The backups may take long to answer, so a further round follows.
    if (agreed.hasBackups === undefined) return void (agreed.hasBackups = await this.#parts.hasBackups());
    // The candidate may have a destination of its own, in which it finds nothing.
    if (agreed.hasBackups) this.#empty = { ...this.#empty, hasMet: true };
    const isDue = candidate === this.#parts.discovery.token && this.#empty.isConfirmed === true;
    const unproven = isDue ? this.#whyUnproven(evidence) : undefined;
    const why = needsBackup && !agreed.hasBackups ? MET_WITHOUT_BACKUPS : unproven;
    this.#wait(why);
    return isDue && why === undefined ? { kind: 'bootstrap', fromBackups: agreed.hasBackups } : undefined;
  }

  #whyUnproven({ lookup, others }: Evidence): string | undefined {
    const { clock, options, discovery, ownAddress } = this.#parts;
    const unsure = others.find(({ empty }) => empty?.isConfirmed === false);
    if (unsure !== undefined) return `the node at ${unsure.address} needs a fresh answer of \`discover\``;
    const isRecent = clock.monotonicMs() <= lookup.endedMs + options.tuning.silentAfterMs / 2;
    if (!isRecent || lookup !== discovery.lookup.latest)
      return 'this node needs a fresh answer of `discover`';
    const hasWitness = others.some(({ empty }) => empty?.isConfirmed === true);
    if (!hasWitness || discovery.reachedAt === ownAddress.advertised) return undefined;
    return `no other node has reached this one at ${ownAddress.advertised}. If that address is wrong, set the option \`address\``;
  }
}

/** Resolves with all results, or with those that are there `graceMs` after the first one that is enough. */
export const allOrUntil = <T>(
  work: readonly Promise<T>[],
  isEnough: (result: T) => boolean,
  { clock, graceMs }: { readonly clock: Clock; readonly graceMs: number },
): Promise<T[]> => {
  const results: T[] = [];
  const enough = new Promise<void>((resolve) => {
    for (const each of work)
      void each.then((result) => {
        results.push(result);
        return isEnough(result) ? resolve() : undefined;
      });
  });
  return Promise.race([Promise.all(work), enough.then(() => sleep(clock, graceMs)).then(() => [...results])]);
};
