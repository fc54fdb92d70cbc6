/** Which step of a move is due, and the row that each step writes (docs/internals/slots.md, "The steps"). */

import { hasArrived, isReleased, type SlotRow } from '@gaios/engine/internal';

/** The rows of one slot in the destination, which is the group `self`, and in the source. The source's row was read later. */
export interface Move {
  readonly slot: number;
  readonly self: number;
  readonly own: SlotRow;
  readonly source: SlotRow;
}

export type StepName = keyof typeof stepsOfSource | keyof typeof stepsOfDestination | 'copy' | 'lost';

/** After a repair, the source may have lost the step after which these pages were read. They are then out of date. */
const hasBegun = ({ after, isCopied }: SlotRow): boolean => after !== undefined || isCopied === true;

export const nextStep = ({ self, own, source }: Move): StepName => {
  if (isReleased(source, self, own)) return hasArrived(source, self, own) ? 'activate' : 'lost';
  if (source.epoch !== own.epoch) return 'discard';
  const goOn = own.isCopied === true ? 'release' : 'copy';
  if (source.state === 'leaving') return source.peer === self && own.isEarly !== true ? goOn : 'discard';
  if (source.state !== 'owned') return 'discard';
  if (own.isEarly !== true) return hasBegun(own) ? 'discard' : 'freeze';
  if (source.copier === undefined) return hasBegun(own) ? 'discard' : 'watch';
  if (source.copier !== self) return 'discard';
  if (source.isTouched !== true) return goOn;
  return own.ifEmpty === true ? 'thaw' : 'restart';
};

/** The source's row after a move that is given up. */
export const thawed = (
  groupIdx: number,
  { epoch, revision, isPinned }: SlotRow,
  failure?: SlotRow['failure'],
): SlotRow => ({ state: 'owned', epoch: epoch + 1, peer: groupIdx, revision, atMs: 0, isPinned, failure });

// Each step carries the time of its cause in the other group, so that no restore to a time has an effect without it.
const inSource = ({ own, source }: Move) => ({ epoch: own.epoch, revision: source.revision, atMs: own.atMs });
const inDestination = ({ own, source }: Move) => ({
  epoch: own.epoch,
  peer: own.peer,
  revision: own.revision,
  atMs: source.atMs,
});

export const stepsOfSource = {
  watch: (move: Move): SlotRow => ({
    ...inSource(move),
    state: 'owned',
    peer: move.own.peer,
    copier: move.self,
    isPinned: move.source.isPinned,
  }),
  freeze: (move: Move): SlotRow => ({
    ...inSource(move),
    state: 'leaving',
    peer: move.self,
    pauseMs: move.own.pauseMs,
    isPinned: move.source.isPinned,
  }),
  release: (move: Move): SlotRow => ({
    ...inSource(move),
    state: move.own.ifEmpty === true ? 'gone' : 'dropping',
    epoch: move.own.epoch + 1,
    peer: move.self,
    isEarly: move.own.isEarly,
    frozenMs: move.source.state === 'leaving' ? move.source.atMs : undefined,
  }),
  thaw: ({ own, source }: Move): SlotRow => thawed(own.peer, source),
};

export const stepsOfDestination = {
  activate: (move: Move): SlotRow => ({
    ...inDestination(move),
    state: 'owned',
    epoch: move.own.epoch + 1,
    peer: move.self,
    isPinned: move.own.isPinned,
    bytes: move.own.bytes,
    waitMs: move.own.waitMs,
    frozenMs: move.source.frozenMs ?? move.source.atMs,
  }),
  discard: (move: Move): SlotRow => ({
    ...inDestination(move),
    state: move.own.ifEmpty === true ? 'gone' : 'dropping',
  }),
  restart: (move: Move): SlotRow => ({
    ...continued(move),
    ...(hasBegun(move.own) && { state: 'dropping', copiesAgain: true }),
    isEarly: undefined,
    after: undefined,
    isCopied: undefined,
    bytes: undefined,
  }),
};

const continued = (move: Move): SlotRow => ({
  ...move.own,
  ...inDestination(move),
  beganMs: move.own.beganMs ?? move.own.atMs,
});

/** The destination's row after a page, or after the last of them. */
export const copied = (move: Move, page?: { readonly bytes: Uint8Array; readonly last: string }): SlotRow => {
  const { bytes = 0, maxBytesPerSecond, isEarly, waitMs = 0 } = move.own;
  const size = page?.bytes.length ?? 0;
  // An early copy has waited before this step. A frozen one must not wait, so its debt grows.
  const debtMs = isEarly === true ? 0 : waitMs;
  return {
    ...continued(move),
    ...(page === undefined
      ? { after: undefined, isCopied: true }
      : { after: page.last, bytes: bytes + size }),
    waitMs: maxBytesPerSecond === undefined ? undefined : debtMs + (1000 * size) / maxBytesPerSecond,
  };
};

/** The row of a group that has deleted some more of a slot. The row's own time changes, so it keeps that of the release. */
export const dropping = (row: SlotRow): SlotRow =>
  row.isEarly === true ? { ...row, frozenMs: row.frozenMs ?? row.atMs } : row;

/** The row of a group that has nothing of the slot any more. */
export const dropped = (row: SlotRow): SlotRow =>
  row.copiesAgain === true
    ? { ...row, state: 'arriving', copiesAgain: undefined }
    : { ...dropping(row), state: 'gone' };
