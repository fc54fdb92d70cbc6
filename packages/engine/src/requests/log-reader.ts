/** Reads chosen values back from the log, for `readLog` and `getInstanceValue`. */

import {
  decodeBatch,
  GaiosError,
  RESERVED_SM_ID,
  unwrapRequest,
  type LogRecord,
  type ReadRange,
} from '@gaios/sm-base';
import { asBuffer } from '@gaios/checkpoint/internal';
import { copyOf } from '@gaios/sm-base/internal';
import type { LoggedInstance } from '../api/types.ts';
import type { Executor } from '../execution/executor.ts';

interface LoggingGroup {
  readonly groupIdx: number;
  readonly tuning: { readonly readLogBytesMax: number };
  readonly executor: Pick<Executor, 'availableUpTo' | 'statusOf'>;
  readonly view: { readonly minChosen: number };
  readonly logRepair: { read(range: Omit<ReadRange, 'groupIdx'>): Promise<readonly LogRecord[]> };
}

/**
 * Returns the instances `from` to `to`. If their values exceed `readLogBytesMax`, returns fewer, but at least one.
 * @throws GaiosError INVALID_ARGUMENT, INSTANCE_NOT_FOUND, INSTANCE_NOT_CHOSEN, STORAGE_DAMAGED
 */
export const readInstances = async (
  group: LoggingGroup,
  from: number,
  to: number,
): Promise<LoggedInstance[]> => {
  const { groupIdx, executor, view, tuning } = group;
  const { availableUpTo } = executor;
  const { minChosen } = view;
  const facts = { groupIdx, from, to, minChosen, chosenUpTo: availableUpTo };
  if (!Number.isSafeInteger(from) || !Number.isSafeInteger(to) || from < 1 || to < from) {
    throw new GaiosError('INVALID_ARGUMENT', `invalid range of instances: ${from} to ${to}`, { facts });
  }
  if (to > availableUpTo) throw new GaiosError('INSTANCE_NOT_CHOSEN', undefined, { facts });
  if (from < minChosen) throw new GaiosError('INSTANCE_NOT_FOUND', undefined, { facts });
  const records = await group.logRepair.read({ from, to, bytesMax: tuning.readLogBytesMax });
  if (records[0]?.instanceId !== from) throw new GaiosError('INSTANCE_NOT_FOUND', undefined, { facts });
  return records.map((record) => toInstance(record, executor));
};

/** Returns everything that users proposed, including skipped repeats, and leaves out Gaios's own entries. */
const toInstance = (
  { instanceId, value }: LogRecord,
  executor: LoggingGroup['executor'],
): LoggedInstance => ({
  instanceId,
  values: decodeBatch(value)
    .proposals.map(unwrapRequest)
    .flatMap(({ smId, payload }, batchIndex) => {
      const status = executor.statusOf(instanceId, batchIndex);
      return smId < RESERVED_SM_ID
        ? { smId, value: asBuffer(copyOf(payload)), ...(status !== undefined && { status }) }
        : [];
    }),
});
