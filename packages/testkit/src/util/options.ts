/** Refuses options that would be ignored. A test would otherwise pass without testing what its author meant. */

import { GaiosError } from '@gaios/sm-base';

/** The names of all options of a type. The compiler sees to it that none is missing. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>;

/** `adviceOn` may say where an option belongs instead. @throws GaiosError INVALID_ARGUMENT */
export const checkNames = (
  what: string,
  options: object,
  names: object,
  adviceOn?: (name: string) => string | undefined,
): void => {
  if (typeof options !== 'object' || options === null)
    throw new GaiosError('INVALID_ARGUMENT', `the options of ${what} must be an object`);
  const [name] =
    Object.entries(options).find(([each, value]) => value !== undefined && !Object.hasOwn(names, each)) ?? [];
  if (name === undefined) return;
  const advice = adviceOn?.(name) ?? `It takes ${Object.keys(names).join(', ')}`;
  throw new GaiosError('INVALID_ARGUMENT', `${what} has no option \`${name}\`. ${advice}`);
};
