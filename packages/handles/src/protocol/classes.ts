import { printable, RESERVED_SM_ID } from '@gaios/sm-base';
import { invalid } from './errors.ts';

/** Returns the `static smId` of a machine's class. @throws GaiosError INVALID_ARGUMENT */
export const smIdOf = (machineClass: unknown): number => {
  const { smId, name } = (machineClass ?? {}) as { smId?: unknown; name?: unknown };
  if (typeof machineClass !== 'function')
    throw invalid("pass the machine's class, not an instance, a number or a name");
  if (Number.isInteger(smId) && (smId as number) >= 1 && (smId as number) < RESERVED_SM_ID)
    return smId as number;
  throw invalid(
    `the class ${printable(String(name))} needs \`static smId\`, an integer from 1 to ${RESERVED_SM_ID - 1}`,
  );
};

/**
 * Returns the `static smName` of a machine's class, unchecked. A subclass with another smId is another machine, and so
 * does not inherit the name.
 */
export const staticNameOf = (machineClass: object, smId: number): unknown => {
  let owner: { readonly smId?: unknown; readonly smName?: unknown } = machineClass;
  if (owner.smName === undefined) return undefined;
  while (!Object.hasOwn(owner, 'smName')) owner = Object.getPrototypeOf(owner) as object;
  return owner.smId === undefined || owner.smId === smId ? owner.smName : undefined;
};
