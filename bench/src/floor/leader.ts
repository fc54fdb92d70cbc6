/**
 * The leader of all groups of the floor. It waits for one follower, the voter. The other follower gets the frames a little
 * later and in larger pieces, as a deferred voter of Gaios does.
 */

import type { Executor, Resolver, Result } from './executor.ts';
import { BatchWriter, frameOf, votedUpToOf } from './frames.ts';
import type { Journal } from './journal.ts';
import type { Link } from './links.ts';

export interface Followers {
  readonly voter: Link;
  readonly deferred: Link;
}

/** What has been proposed to one group in this turn of the event loop. */
interface Group {
  readonly writer: BatchWriter;
  resolvers: Resolver[];
}

interface InFlight {
  readonly frame: Buffer;
  readonly resolvers: readonly Resolver[][];
}

const DEFER_MS = 5;

export class Leader {
  readonly #followers: Followers;
  readonly #journal: Pick<Journal, 'commit'>;
  readonly #executor: Executor;
  readonly #groups: readonly Group[];
  readonly #inFlight: InFlight[] = [];
  /** The groups that have values in this turn. */
  #touched: Group[] = [];
  #deferredFrames: Buffer[] = [];
  #lastNumber = 0;
  #chosenUpTo = 0;
  #resolver!: Resolver;

  constructor(followers: Followers, journal: Pick<Journal, 'commit'>, executor: Executor) {
    this.#followers = followers;
    this.#journal = journal;
    this.#executor = executor;
    this.#groups = Array.from({ length: executor.groupCount }, (_, groupIdx) => ({
      writer: new BatchWriter(groupIdx),
      resolvers: [],
    }));
    followers.voter.on('message', (vote) => this.#choose(votedUpToOf(vote)));
  }

  propose(groupIdx: number, value: Uint8Array): Promise<Result> {
    const group = this.#groups[groupIdx]!;
    const promise = new Promise(this.#keepResolver);
    group.writer.append(value);
    if (group.resolvers.push(this.#resolver) === 1 && this.#touched.push(group) === 1)
      setImmediate(this.#endTurn);
    return promise;
  }

  /** All promises share this function, which saves a closure for each call. */
  readonly #keepResolver = (resolver: Resolver): void => {
    this.#resolver = resolver;
  };

  /** Sends the turn's frame, and only then writes it, so that the two disks work at the same time. */
  readonly #endTurn = (): void => {
    const writers = this.#touched.map((group) => group.writer);
    const resolvers = this.#touched.map((group) => group.resolvers);
    for (const group of this.#touched) group.resolvers = [];
    this.#touched = [];
    const frame = frameOf(writers, { number: ++this.#lastNumber, chosenUpTo: this.#chosenUpTo });
    this.#followers.voter.send(frame);
    // A machine may change its values, so the deferred voter gets a copy.
    if (this.#deferredFrames.push(Buffer.from(frame)) === 1) setTimeout(this.#sendDeferred, DEFER_MS);
    this.#journal.commit(frame);
    this.#inFlight.push({ frame, resolvers });
  };

  readonly #sendDeferred = (): void => {
    const frames = this.#deferredFrames;
    this.#deferredFrames = [];
    this.#followers.deferred.send(frames.length === 1 ? frames[0]! : Buffer.concat(frames));
  };

  /** The leader's own sync blocks, so it has ended before any vote is read. */
  #choose(upTo: number): void {
    for (; this.#chosenUpTo < upTo; this.#chosenUpTo++) {
      const { frame, resolvers } = this.#inFlight.shift()!;
      this.#executor.execute(frame, resolvers);
    }
  }
}
