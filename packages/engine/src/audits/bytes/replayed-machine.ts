/**
 * Hashes a plain `StateMachine` in a replay without a node (../offline-comparison.ts). Such a replay runs one version
 * of the code for the whole log, on the main thread. So unlike a replica, it also compares its results with those of
 * other code, and of machines on threads.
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
  /**
   * Converts a row of results to a scheme that leaves out the code, so that a voter's row and the replay's row can be
   * compared.
   */
  comparable(row: HashRow): HashRow {
    const [, aspect, scheme] = row;
    if (aspect !== RESULTS) return row;
    const [, , code = ''] = scheme.split('/');
    // Keep a row from a thread incomparable if the results have contained class instances. A thread turns those into
    // plain objects, which hash differently.
    if (code.endsWith('.thread') && this.results!.hadInstance) return row;
    return ofAnyCode(row);
  }

  override takeOutcomes(): HashRow[] {
    return super.takeOutcomes().map((row) => this.comparable(row));
  }

  /**
   * Hashes the whole state, for a round that asks for `states`. Returns one row, or none if the machine cannot be
   * hashed.
   */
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
