/**
 * Searches nodes for leftovers (verify/README.md, "Leftovers"). Schedules and clients may keep causing new
 * work, so there need be no moment at which a node has nothing. But all that the first look finds must be absent at some
 * later look.
 */

import { violated } from '@gaios/testkit-base/internal';
import type { Node } from 'gaios/engine';
import { leftInMemory, type Timer } from './inside.ts';
import type { Leftover } from './leftover.ts';
import { leftInStatus, leftOnDisk } from './outside.ts';

/** A node that runs, and what its simulated computer knows about it. */
export interface Searched {
  readonly node: Node;
  /** False once its process has ended, for example because the operator has stopped a node that was removed. */
  isRunning(): boolean;
  /** The files on its volume. */
  paths(): readonly string[];
  timers(): readonly Timer[];
  /** Whether something outside of the node keeps it from coming to rest. It is asked once at each look into memory. */
  isAtWork(): boolean;
  /** Whether it runs a group in which it has no part. */
  readonly isLeftOut?: (groupIdx: number) => boolean;
}

/** Longer than the hold of a backup whose node has died. */
const LIMIT_MS = 150_000;
/** The default of `checkpointHoldMs`. A sender may keep log for so long if its receiver has turned to another sender. */
const RECEIVER_HOLD_MS = 600_000;
const WAIT_MS_MAX = 40_000;

/** Each wait between two looks is longer than the last, so that looks cannot keep step with a schedule. */
interface Pace {
  readonly firstMs: number;
  readonly growth: number;
  /** For this long before the limit, it looks at every poll. Work that fails slowly and is retried at once leaves short gaps. */
  readonly lastMs: number;
}

const OUTSIDE: Pace = { firstMs: 53, growth: 1.15, lastMs: 30_000 };
const INSIDE: Pace = { firstMs: 2_310, growth: 1.5, lastMs: -Infinity };

type Look = (nowMs: number, limitMs: number) => Leftover[];

/** Returns a function that says what `look` has found every time so far. It looks again if that is due. */
const persisting = (look: () => Leftover[], { firstMs, growth, lastMs }: Pace): Look => {
  let left: Leftover[] | undefined;
  let [nextMs, waitMs] = [0, firstMs];
  const wasThere = ({ what, identity }: Leftover): boolean =>
    left?.some((each) => each.what === what && each.identity === identity) ?? true;
  return (nowMs, limitMs) => {
    const isDue = nowMs >= Math.min(nextMs, limitMs - lastMs);
    if (left !== undefined && (left.length === 0 || !isDue)) return left;
    [nextMs, waitMs] = [nowMs + waitMs, Math.min(waitMs * growth, WAIT_MS_MAX)];
    return (left = look().filter(wasThere));
  };
};

const lookInside = (searched: Searched): Leftover[] => {
  const isAtWork = searched.isAtWork();
  return leftInMemory(searched.node, searched.timers()).filter(
    ({ mayServeWork }) => !(mayServeWork && isAtWork),
  );
};

const lookOutside = (searched: Searched): Leftover[] => [
  ...leftInStatus(searched.node.status(), searched.isLeftOut),
  ...leftOnDisk(searched.paths(), searched.isLeftOut),
];

const holdsForReceiver = (searched: Searched): boolean =>
  searched.isRunning() && lookOutside(searched).some(({ isForReceiver }) => isForReceiver);

/**
 * Returns a function to poll, which says whether all is gone, and throws a SimViolation if that takes too long.
 * `looksInside` costs more time than all the rest of a short run.
 */
export const searchForLeftovers = (
  nodes: readonly Searched[],
  { looksInside, startMs }: { readonly looksInside: boolean; readonly startMs: number },
): ((nowMs: number) => boolean) => {
  const searches = nodes.flatMap((each) =>
    [
      persisting(() => lookOutside(each), OUTSIDE),
      ...(looksInside ? [persisting(() => lookInside(each), INSIDE)] : []),
    ].map((left) => ({ searched: each, left })),
  );
  let sinceMs = startMs;
  return (nowMs) => {
    const all = searches
      .filter(({ searched }) => searched.isRunning())
      .flatMap(({ searched, left }) =>
        left(nowMs, sinceMs + LIMIT_MS).map((each) => ({ nodeId: searched.node.nodeId, ...each })),
      );
    // What waits for such a hold gets its time afterwards.
    if (all.some(({ isForReceiver }) => isForReceiver) && nowMs < startMs + RECEIVER_HOLD_MS) sinceMs = nowMs;
    // At the first look, another hold may have hidden it.
    if (nowMs >= sinceMs + LIMIT_MS && nodes.some(holdsForReceiver))
      sinceMs = Math.max(sinceMs, startMs + RECEIVER_HOLD_MS);
    if (all.length === 0 || nowMs < sinceMs + LIMIT_MS) return all.length === 0;
    const lines = all.map(
      ({ nodeId, what, detail }) => `node ${nodeId} still has ${what}${detail ? `: ${detail}` : ''}`,
    );
    return violated('leftovers', [...new Set(lines)].join('\n'));
  };
};
