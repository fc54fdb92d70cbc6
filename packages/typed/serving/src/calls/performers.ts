/** Checks what a user gives to `node.perform`, or as the option `performers`. */

import { TIMEOUT_MAX_MS } from '@gaios/engine/internal';
import { smIdOf } from '@gaios/machine';
import { invalid } from '@gaios/handles/internal';
import { printable } from '@gaios/sm-base';
import type { Performer, PerformerExport, PerformOptions } from '@gaios/services/internal';
import type { Registration } from '../leader/effect-runner.ts';

const PERFORM_DEFAULTS = {
  timeoutMs: 30_000,
  concurrency: 64,
  attemptsMax: Infinity,
  ageMsMax: Infinity,
  receiver: undefined,
};

/** `taken` has the key of each effect that has a performer already. @throws GaiosError INVALID_ARGUMENT */
export const checkPerformer = (
  [machineClass, name, performer, options]: readonly [
    unknown,
    string,
    Performer<never>,
    PerformOptions<never>,
  ],
  taken: Pick<ReadonlySet<string>, 'has'>,
): { readonly smId: number; readonly key: string; readonly registration: Registration } => {
  const smId = smIdOf(machineClass);
  if (typeof name !== 'string') throw invalid('the name of the effect must be a string');
  const key = `${smId}/${name}`;
  const registration = registrationOf(performer, options);
  if (taken.has(key))
    throw invalid(`the effect ${printable(name)} of machine ${smId} already has a performer`);
  return { smId, key, registration };
};

/** @throws GaiosError INVALID_ARGUMENT */
export const checkPerformers = (performers: readonly PerformerExport[]): void => {
  const taken = new Set<string>();
  for (const each of performers) taken.add(checkPerformer(each, taken).key);
};

const registrationOf = (performer: Performer<never>, options: PerformOptions<never>): Registration => {
  if (typeof performer !== 'function') throw invalid('the performer must be a function');
  const given = Object.entries(options ?? {}).filter(([, value]) => value !== undefined);
  for (const [name, value] of given) {
    if (!Object.hasOwn(PERFORM_DEFAULTS, name))
      throw invalid(
        `${name} is not an option of perform; the options are ${Object.keys(PERFORM_DEFAULTS).join(', ')}`,
      );
    if (name === 'receiver') {
      if (typeof value === 'function') continue;
      throw invalid('receiver must be a function that returns a string for a payload');
    }
    const max = name === 'ageMsMax' ? Number.MAX_SAFE_INTEGER : TIMEOUT_MAX_MS;
    if (!Number.isInteger(value) || value < 1 || value > max)
      throw invalid(`${name} must be an integer from 1 to ${max}`);
  }
  return { performer, ...PERFORM_DEFAULTS, ...Object.fromEntries(given) };
};
