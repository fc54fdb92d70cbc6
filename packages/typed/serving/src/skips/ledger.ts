/**
 * What a node keeps on its disk about handlers that could not finish, and what it concludes at its start
 * (docs/internals/machines.md, "Skips"). Plain data and pure functions.
 */

import { comparePositions, type Position } from '@gaios/machine/internal';
import type { Skip } from '@gaios/handles/internal';
import { fieldsOf, isCount } from '@gaios/sm-base/internal';
import type { UnfinishedHandler, HandlerId, SkipRecord } from '@gaios/services/internal';

/** A handler that this replica could not finish, or has promised not to run. */
export interface StuckHandler extends HandlerId {
  /** How many processes have ended in it. */
  readonly deaths: number;
  /** The replica executes neither its entry nor a later one. */
  readonly isGivenUp: boolean;
  /** Present if the handler ran out of stack or memory. `handlers` is how many handlers its entry has. */
  readonly overflow?: { readonly handlers: number; readonly isReleased: boolean };
  /** The highest ballot of a skip that the replica has promised. Only a skip or another node's state ends that promise. */
  readonly ballot?: number;
  readonly accepted?: { readonly ballot: number; readonly skip: SkipRecord };
}

export interface Ledger {
  /** The process that has written it. */
  readonly storageId: string;
  readonly boot: number;
  readonly skips: readonly SkipRecord[];
  readonly suspects: readonly StuckHandler[];
  /**
   * For each group, a position at or after which no earlier process has finished an entry. If a group is absent, only
   * the log tells.
   */
  readonly bounds: Readonly<Record<number, Position>>;
}

export interface Start extends Pick<Ledger, 'storageId' | 'boot'> {
  readonly unfinished: UnfinishedHandler | undefined;
  /** The last instance of a group of which the disk has anything. */
  readonly endOf: (groupIdx: number) => number;
}

export const DEATHS_MAX = 2;

export const isSame = (a: Skip, b: Skip): boolean => a.nonce === b.nonce && a.handler === b.handler;

export const handlerIdOf = ({
  groupIdx,
  smId,
  instanceId,
  batchIndex,
  nonce,
  handler,
  kind,
  name,
}: HandlerId): HandlerId => ({
  groupIdx,
  smId,
  instanceId,
  batchIndex,
  nonce,
  handler,
  kind,
  name,
});

/** An entry is executed only once it is on the disk. */
export const boundOfLog = (end: number): Position => ({ instanceId: end + 1, batchIndex: 0 });

/** Adds the suspect, or changes it. */
export const withStuck = (
  ledger: Ledger,
  handlerId: HandlerId,
  change: (known: StuckHandler) => Partial<StuckHandler>,
): Ledger => {
  const known = ledger.suspects.find((each) => isSame(each, handlerId));
  const before = known ?? { ...handlerIdOf(handlerId), deaths: 0, isGivenUp: false };
  const others = ledger.suspects.filter((each) => each !== known);
  return { ...ledger, suspects: [...others, { ...before, ...change(before) }] };
};

/** Returns the same object if it drops none. */
export const withoutStuck = (ledger: Ledger, isOver: (suspect: StuckHandler) => boolean): Ledger =>
  ledger.suspects.some(isOver)
    ? { ...ledger, suspects: ledger.suspects.filter((each) => !isOver(each)) }
    : ledger;

/** Returns the same object if it knows them all. */
export const withSkips = (ledger: Ledger, skips: readonly SkipRecord[]): Ledger => {
  const news = skips.filter((skip) => !ledger.skips.some((known) => isSame(known, skip)));
  if (news.length === 0) return ledger;
  const added = { ...ledger, skips: [...ledger.skips, ...news] };
  return withoutStuck(added, (suspect) => news.some((skip) => isSame(skip, suspect)));
};

/** The ledger of a new process. It must be on the disk before the process executes anything. */
export const atStart = (stored: Ledger | undefined, start: Start): Ledger => {
  const { storageId, boot, unfinished } = start;
  // The skips hold for the whole cluster. All else is about one disk.
  const own = stored?.storageId === storageId ? stored : undefined;
  let ledger: Ledger = {
    storageId,
    boot,
    skips: stored?.skips ?? [],
    suspects: own?.suspects ?? [],
    bounds: {},
  };
  const isNews = unfinished !== undefined && unfinished.boot >= (own?.boot ?? 0);
  if (isNews && !ledger.skips.some((skip) => isSame(skip, unfinished)))
    ledger = withStuck(ledger, unfinished, ({ deaths, isGivenUp }) => ({
      deaths: deaths + 1,
      isGivenUp: isGivenUp || deaths + 1 >= DEATHS_MAX,
    }));
  const groupIdxs = new Set(ledger.suspects.map(({ groupIdx }) => groupIdx));
  const bounds = [...groupIdxs].map((groupIdx) => [groupIdx, boundAfter(own, start, groupIdx)] as const);
  // An overflow harms no other group, and without a release this process may have corrected code.
  const isTriedAgain = ({ overflow, ballot }: StuckHandler): boolean =>
    overflow?.isReleased === false && ballot === undefined;
  return withoutStuck({ ...ledger, bounds: Object.fromEntries(bounds) }, isTriedAgain);
};

const boundAfter = (
  own: Ledger | undefined,
  { boot, unfinished, endOf }: Start,
  groupIdx: number,
): Position => {
  const ofLog = boundOfLog(endOf(groupIdx));
  const isOfLast = unfinished?.groupIdx === groupIdx && unfinished.boot === boot - 1 && unfinished.isCertain;
  const diedAt = isOfLast ? unfinished : undefined;
  // A process that has not written the ledger may not have read it either.
  const last = own?.boot === boot - 1 ? own : undefined;
  const stops = last?.suspects.filter((each) => each.groupIdx === groupIdx && each.isGivenUp) ?? [];
  const ofLast = diedAt ?? stops.toSorted(comparePositions)[0] ?? ofLog;
  const ofEarlier = diedAt?.isFirstRun === true ? diedAt : (last?.bounds[groupIdx] ?? ofLog);
  const { instanceId, batchIndex } = comparePositions(ofLast, ofEarlier) > 0 ? ofLast : ofEarlier;
  return { instanceId, batchIndex };
};

// ---------------------------------------------------------------- what comes from a disk or a peer

export const isListOf = <T>(value: unknown, isItem: (item: unknown) => item is T): value is readonly T[] =>
  Array.isArray(value) && value.every((item) => isItem(item));

const isPosition = (value: unknown): value is Position =>
  isCount(fieldsOf(value)['instanceId']) && isCount(fieldsOf(value)['batchIndex']);

export const isHandlerId = (value: unknown): value is HandlerId => {
  const { groupIdx, smId, handler, nonce, kind, name } = fieldsOf(value);
  const areTexts = [nonce, kind, name].every((each) => typeof each === 'string');
  return isPosition(value) && [groupIdx, smId, handler].every(isCount) && areTexts;
};

export const isSkipRecord = (value: unknown): value is SkipRecord => {
  const { gid, refusesFrom = 0 } = fieldsOf(value);
  return isHandlerId(value) && typeof gid === 'number' && isCount(refusesFrom);
};

const isStuckHandler = (value: unknown): value is StuckHandler => {
  const { deaths, isGivenUp, ballot = 0, accepted } = fieldsOf(value);
  const hasValue = accepted === undefined || isSkipRecord(fieldsOf(accepted)['skip']);
  return (
    isHandlerId(value) && isCount(deaths) && typeof isGivenUp === 'boolean' && isCount(ballot) && hasValue
  );
};

export const isLedger = (value: unknown): value is Ledger => {
  const { storageId, boot, skips, suspects, bounds } = fieldsOf(value);
  return (
    typeof storageId === 'string' &&
    isCount(boot) &&
    isListOf(skips, isSkipRecord) &&
    isListOf(suspects, isStuckHandler) &&
    fieldsOf(bounds) === bounds &&
    Object.values(fieldsOf(bounds)).every(isPosition)
  );
};
