/** The process of one row, so that no row meets the heap or the compiled code of another. */

import type { Peers } from '../harness/programs.ts';
import { serveChild } from '../harness/serve-child.ts';
import { rowsOf, type Prepare } from './row.ts';
import { takeSample, type Sample } from './sample.ts';
import { FACTOR, type Measured } from './verdict.ts';

export interface Order {
  readonly file: string;
  readonly id: string;
  readonly rounds: number;
  /** After this time on the wall clock, only the first round begins. */
  readonly lastRoundMs: number;
  /** A tenth of the sizes, and no warm-up. */
  readonly quick: boolean;
  readonly seed: string;
  readonly peers: Peers;
  readonly parentFolder: string;
}

/** V8 compiles most of a call's path in the first sample. It drops some of that code with each node, so later samples warm up, too. */
const WARM_MS = { first: 2_000, later: 300 };

const measure = async (order: Order): Promise<Measured> => {
  const { file, id, rounds, lastRoundMs, quick, seed, peers, parentFolder } = order;
  const row = (await rowsOf(file)).find((each) => each.id === id)!;
  const baseline = row.baselines.find(({ needs = [] }) => needs.every((peer) => peer in peers));
  const size = quick ? Math.ceil(row.size / FACTOR) : row.size;
  const sample = (prepare: Prepare, factor: number, round: number): Promise<Sample> => {
    const warmMs = quick ? 0 : round < 0 ? WARM_MS.first : WARM_MS.later;
    return takeSample(prepare, {
      size: size * factor,
      seed: `${seed}/${round}`,
      warmMs,
      peers,
      parentFolder,
    });
  };
  const [usual, large, theirs]: [Sample[], Sample[], Sample[]] = [[], [], []];
  if (!quick) await sample(row.prepare, 1, -1);
  for (let round = 0; round < rounds && (round === 0 || Date.now() < lastRoundMs); round++) {
    // In this order, what a large sample leaves behind is not freed during a small one, whose memory it would hide.
    usual.push(await sample(row.prepare, 1, round));
    large.push(await sample(row.prepare, FACTOR, round));
    if (baseline !== undefined) theirs.push(await sample(baseline.prepare, FACTOR, round));
  }
  const { item, isBackground = false } = row;
  return { id, item, size, isBackground, baseline: baseline?.name ?? '', usual, large, theirs };
};

serveChild({ measure });
