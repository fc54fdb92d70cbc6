/** Lets a replayed machine delete a slot, as the leader of its group would. Only the class knows which data a slot has. */

import type { SlotPage, StateMachine } from '@gaios/sm-base';
import { whileReadable } from '@gaios/sm-base/internal';
import { ReplayError } from '../util/replay-error.ts';
import type { Replay } from './replay.ts';

/** After so many drops that have left the first page as it was, the whole slot must have become smaller. */
const IDLE_DROPS_MAX = 100;

/** Call after `executeAll`. @throws CommandThrows; ReplayError if the class does not delete the slot */
export const dropSlot = async (replay: Replay, machine: StateMachine, slot: number): Promise<void> => {
  const { smId } = machine;
  if (machine.exportSlot === undefined)
    throw new ReplayError(
      `slots of machine ${smId} have moved, but its class in --module has no \`exportSlot\``,
    );
  const pageAfter = async (after?: string): Promise<SlotPage | undefined> =>
    whileReadable(machine, () => machine.exportSlot?.(slot, after, replay.queryContext(smId)));
  let first: Buffer | undefined;
  let idleDrops = 0;
  let bytesLeft = Infinity;
  for (let page = await pageAfter(); page !== undefined; page = await pageAfter()) {
    if (first?.equals(page.bytes) === true && ++idleDrops % IDLE_DROPS_MAX === 0) {
      const bytes = await sizeOf(pageAfter);
      if (bytes >= bytesLeft)
        throw new ReplayError(`machine ${smId} does not delete slot ${slot} when \`context.move\` is 'drop'`);
      bytesLeft = bytes;
    }
    first = Buffer.from(page.bytes);
    await replay.append({ smId, slot, move: 'drop', value: new Uint8Array(0) });
  }
};

const sizeOf = async (pageAfter: (after?: string) => Promise<SlotPage | undefined>): Promise<number> => {
  let [bytes, page] = [0, await pageAfter()];
  while (page !== undefined) {
    const { last } = page;
    bytes += page.bytes.length;
    page = await pageAfter(last);
    if (page?.last === last) throw new ReplayError('exportSlot has returned the same `last` twice');
  }
  return bytes;
};
