/** Asks the discovered nodes round after round, until this empty node may join their cluster, or bootstrap one. */

import type { Clock } from '@gaios/sm-base';
import type { NodeFolder } from '@gaios/sm-base/internal';
import type { CheckedOptions } from '../api/options.ts';
import { sleep } from '../util/sleep.ts';
import type { Answer, ProcessInfo, EmptyInfo } from './process-info.ts';
import { choose, type Choice } from './choice.ts';
import { ADDRESSES_MAX, type Discovery } from './discovery.ts';

export interface EmptyNodeParts {
  readonly options: Pick<CheckedOptions, 'replicas' | 'tuning'>;
  readonly clock: Clock;
  readonly discovery: Discovery;
  readonly address: string;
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

/** How many rounds there are in `silentAfterMs`. */
const ROUNDS = 20;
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
  /** The candidate that all nodes have backed in every round since that time. */
  #agreed: { readonly candidate: string; readonly sinceMs: number; hasBackups?: boolean } | undefined;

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
      const beganMs = clock.monotonicMs();
      const outcome = await this.#act(await this.#round(), beganMs);
      if (outcome !== undefined) return outcome;
      await sleep(clock, options.tuning.silentAfterMs / ROUNDS);
    }
  }

  get #info(): ProcessInfo {
    return { token: this.#parts.discovery.token, address: this.#parts.address, empty: this.#empty };
  }

  #saw(address: string): void {
    if (this.#seenMs.has(address) || this.#seenMs.size < 2 * ADDRESSES_MAX)
      this.#seenMs.set(address, this.#parts.clock.monotonicMs());
  }

  /** A node that is not empty ends this node's backing at once, since a candidate may be asking just now. */
  #heard({ empty, member }: ProcessInfo): void {
    if (empty !== undefined) return;
    this.#empty = { ...this.#empty, backs: undefined, ...(member !== undefined && { hasMet: true }) };
    this.#agreed = undefined;
  }

  async #round(): Promise<Choice> {
    const { discovery, clock, options } = this.#parts;
    const { addresses, problem } = await discovery.lookUp();
    const sinceMs = clock.monotonicMs() - REMEMBERED * options.tuning.silentAfterMs;
    for (const [address, seenMs] of this.#seenMs) if (seenMs < sinceMs) this.#seenMs.delete(address);
    for (const address of addresses) this.#saw(address);
    // An address that is silent must not hold up a node that can join.
    const asked = [...this.#seenMs.keys()].map((address) => discovery.ask(address, this.#info));
    const replies = await allOrUntil(asked, ({ answer }) => answer?.leader !== undefined, {
      clock,
      graceMs: options.tuning.silentAfterMs / ROUNDS,
    });
    for (const { address, answer } of replies) {
      if (answer?.token === discovery.token) this.#isDiscovered ||= addresses.includes(address);
      else if (answer !== undefined) this.#heard(answer);
    }
    return choose({
      own: this.#info,
      replicas: options.replicas,
      problem,
      isDiscovered: this.#isDiscovered,
      replies,
    });
  }

  async #act(choice: Choice, beganMs: number): Promise<Outcome | undefined> {
    this.#empty = { ...this.#empty, backs: choice.kind === 'back' ? choice.candidate : undefined };
    this.#noteData(choice, beganMs);
    if (choice.kind === 'back' && choice.isUnanimous) return this.#agree(choice, beganMs);
    this.#agreed = undefined;
    if (choice.kind === 'join') return this.#join(choice);
    this.#parts.onWait(
      choice.kind === 'wait' ? choice.why : 'the empty nodes do not all discover each other',
    );
    return undefined;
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
    this.#parts.onWait(
      problem === undefined ? answer?.waitsFor : `the leader at ${leader} cannot add this node: ${problem}`,
    );
    return undefined;
  }

  async #agree(
    { candidate, needsBackup }: Choice & { kind: 'back' },
    beganMs: number,
  ): Promise<Outcome | undefined> {
    const { clock, options, discovery, onWait } = this.#parts;
    const { silentAfterMs } = options.tuning;
    if (this.#agreed?.candidate !== candidate) this.#agreed = { candidate, sinceMs: clock.monotonicMs() };
    const agreed = this.#agreed;
    // The backups may take long to answer, so a further round follows.
    if (agreed.hasBackups === undefined) return void (agreed.hasBackups = await this.#parts.hasBackups());
    // The candidate may have a destination of its own, in which it finds nothing.
    if (agreed.hasBackups) this.#empty = { ...this.#empty, hasMet: true };
    const isLost = needsBackup && !agreed.hasBackups;
    onWait(isLost ? MET_WITHOUT_BACKUPS : undefined);
    // A process that was paused in this round has old replies.
    const isProven =
      beganMs >= agreed.sinceMs + silentAfterMs && clock.monotonicMs() < beganMs + silentAfterMs;
    if (isLost || !isProven || candidate !== discovery.token) return undefined;
    return { kind: 'bootstrap', fromBackups: agreed.hasBackups };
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
