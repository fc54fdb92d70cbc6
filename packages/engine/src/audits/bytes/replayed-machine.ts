/**
 * A machine on bytes in a replay without a node (../offline-comparison.ts). The replay has one module for the whole log, and
 * runs it on the main thread. So unlike a replica, it also compares itself with other code, and with machines on threads.
 */

import { inSlices, type Slices } from '@gaios/sm-base';
import { whileReadable } from '@gaios/sm-base/internal';
import { checkStateHash } from '../../api/machine-results.ts';
import type { HashRow } from '../comparison-values.ts';
import { HashedMachine, ofAnyCode, short } from '../hashed-machine.ts';
import { STATE } from '../round.ts';
import { RESULTS } from './aspects.ts';

const UNPAUSED: Slices = { pause: () => undefined, hold: () => () => {} };

export class ReplayedMachine extends HashedMachine {
  /** A voter's row, in the scheme that the replay's hash of the same thing has. */
  comparable(row: HashRow): HashRow {
    const [, aspect, scheme] = row;
    if (aspect !== RESULTS) return row;
    const [, , code = ''] = scheme.split('/');
    // A thread turns an instance of a class into a plain object.
    if (code.endsWith('.thread') && this.results!.hadInstance) return row;
    return ofAnyCode(row);
  }

  override takeOutcomes(): HashRow[] {
    return super.takeOutcomes().map((row) => this.comparable(row));
  }

  /** The row of a round that asks for `states`, if the machine can be hashed. */
  async wholeStates(version: number): Promise<HashRow[]> {
    const { machine, groupIdx, smId, scheme, contents } = this;
    const rowOf = (hash: string): HashRow[] => [[smId, STATE, `${scheme}/whole/periodic`, hash]];
    try {
      if (contents !== undefined) return rowOf(await inSlices(contents.present(), undefined));
      if (machine.stateHash === undefined) return [];
      const bytes = await whileReadable(machine, () => machine.stateHash?.(groupIdx, UNPAUSED, { version }));
      return rowOf(short(checkStateHash(bytes, { groupIdx, smId })));
    } catch (error) {
      this.hashing.onFailure(error);
      return [];
    }
  }
}
