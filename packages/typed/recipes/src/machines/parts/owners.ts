/** To whom leases, tickets and claims belong (docs/internals/recipes.md, "Owners"). */

import { featuresInForce } from '@gaios/machine/internal';

export interface Owned {
  /** A subject, or '' for all calls without a caller. What was made under revision 1 has no owner. */
  owner?: string;
}

/** The context of a command or feed. */
export interface Called {
  readonly caller?: unknown;
}

export const subjectOf = ({ caller }: Called): string =>
  (caller as { readonly subject: string } | undefined)?.subject ?? '';

/** The field that names the owner, to be spread into what a command makes. */
export const ownedBy = (machine: object, at: Called): Owned =>
  featuresInForce(machine).revisedRecipes ? { owner: subjectOf(at) } : {};

export const mayUse = (owner: string | undefined, at: Called): boolean =>
  owner === undefined || owner === subjectOf(at);
