/** What a node does with the option `machines` before it starts: it builds and loads its own release. */

import { join } from 'node:path';
import { invalidOptions } from '@gaios/engine/internal';
import type { CheckedNodeOptions, NodeOptions, NodeRelease } from '@gaios/operations/internal';
import { ownRelease, warningsOf } from '@gaios/releases/internal';
import { ReleasedMachines, type OwnRelease, type ReleasedMachinesParts } from '@gaios/serving/internal';
import type { StateMachine } from '@gaios/sm-base';
import { nodeLoader } from './release-loader.ts';
import type { LoadedRelease } from './replay.ts';

/** What an entry needs besides the code. */
const ENTRY_BYTES = 4_096;

/** Rejects with INVALID_RELEASE, RELEASE_DAMAGED or MACHINE_VERSION_NEWER. */
export const openRelease = async (
  options: NodeOptions,
  checked: CheckedNodeOptions,
): Promise<NodeRelease> => {
  const load = nodeLoader();
  const own = await ownRelease(options.machines!, load);
  const built: LoadedRelease = { ...own, load };
  return { options: fittedTo(own, options, checked), warnings: warningsOf(own), built };
};

/** The options with as many groups as the classes need, unless they say otherwise. @throws GaiosError INVALID_OPTIONS */
const fittedTo = (own: OwnRelease, options: NodeOptions, { tuning }: CheckedNodeOptions): NodeOptions => {
  const bytesMin = own.bytes.length + ENTRY_BYTES;
  if (tuning.valueBytesMax < bytesMin) {
    const problem = `must be at least ${bytesMin}, because the release goes into the log`;
    throw invalidOptions([{ option: 'tuning.valueBytesMax', value: tuning.valueBytesMax, problem }]);
  }
  const wanted = [...own.classes.values()].map((each) => Reflect.get(each, 'groups') as number);
  return { ...options, groupCount: options.groupCount ?? Math.max(1, ...wanted.filter(Number.isInteger)) };
};

export const releasedMachines = (
  { load, ...own }: LoadedRelease,
  { dataDir, ports }: NodeOptions,
  { registry, telemetry }: Pick<ReleasedMachinesParts, 'registry' | 'telemetry'>,
  add: (groupIdx: number, machine: StateMachine) => void,
): ReleasedMachines =>
  new ReleasedMachines({
    own,
    load,
    registry,
    telemetry,
    add,
    // Without a data folder, a machine on SQLite refuses the empty path.
    provide:
      ports?.releasedMachine ??
      ((groupIdx, _, make, life) =>
        make(dataDir === undefined ? '' : join(dataDir, 'machines', `${groupIdx}-${life}`))),
  });
