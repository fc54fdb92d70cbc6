/** The names by which HTTP and the `gaios` command address machines: `static smName` (docs/typed/clients.md, "Names"). */

import type { Definition, MachineReplica } from '@gaios/machine';
import { invalid, staticNameOf } from '@gaios/handles/internal';

/** It begins with a letter, so that it is never taken for an smId, and needs no escapes in a URL or a shell. */
const NAME = /^[A-Za-z][\w-]{0,63}$/;

const declaredName = ({ machine, smId, name: className }: Definition): string | undefined => {
  const smName = staticNameOf(machine.constructor, smId);
  if (smName === undefined) return undefined;
  if (typeof smName === 'string' && NAME.test(smName)) return smName;
  throw invalid(
    `${className}.smName must be a letter and then up to 63 letters, digits, - or _, such as 'wallet'`,
  );
};

/**
 * A release that is in force decides; otherwise the newest class of this process.
 * @throws GaiosError INVALID_ARGUMENT if it is invalid, or a new version has lost it
 */
export const smNameOf = (
  { definition, versions }: MachineReplica,
  inForce?: Definition,
): string | undefined => {
  if (inForce?.release !== undefined) return declaredName(inForce);
  const smName = declaredName(definition);
  for (const earlier of versions.all) {
    const before = declaredName(earlier);
    if (before === undefined || before === smName) continue;
    const detail = `version ${earlier.version} of ${definition.name} has the name ${before}, which clients may use`;
    throw invalid(`${detail}: give version ${definition.version} \`static smName = '${before}'\`, too`);
  }
  return smName;
};

/** The names of all machines that this process has run. */
export class MachineNames {
  readonly #machines = new Map<string, { readonly smId: number; readonly className: string }>();

  /** Returns the machine's name, if it has one. @throws GaiosError INVALID_ARGUMENT */
  add(replica: MachineReplica): string | undefined {
    const { smId, name: className } = replica;
    const smName = smNameOf(replica);
    if (smName === undefined) return undefined;
    const other = this.#machines.get(smName) ?? { smId, className };
    if (other.smId !== smId) {
      const both = `${other.className} (smId ${other.smId}) and ${className} (smId ${smId})`;
      throw invalid(`${both} both have the name ${smName}: change the \`static smName\` of one`);
    }
    this.#machines.set(smName, other);
    return smName;
  }
}
