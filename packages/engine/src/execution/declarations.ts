/**
 * Declarations are what a group's log has recorded about each of its `StateMachine`s: the `static version` in force,
 * the steps of `migrations` and, in group 0, the `static groups` (docs/internals/machines.md, "Versions of a
 * StateMachine"). This file encodes the log entries that declare these values, and applies them. An entry takes effect
 * at the end of its instance. The version of the membership machine serves as the cluster version.
 */

import type { ProposalRequest } from '@gaios/core';
import {
  AUDIT_SM_ID,
  GaiosError,
  NO_BYTES,
  parseJson,
  SYSTEM_SM_ID,
  type StateMachine,
} from '@gaios/sm-base';
import { versionOf } from '@gaios/sm-base/internal';
import { keyGroupsOf } from '../api/machine-results.ts';
import { VERSIONS_SM_ID } from '../api/own-machines.ts';

export { VERSIONS_SM_ID };

export interface Declaration {
  readonly smId: number;
  readonly version: number;
  /** The number of groups over which the machine spreads its keys (`static groups`), or 0 if the log records none. */
  readonly groups: number;
  /**
   * The three fields below count the migration steps of a `SqliteStateMachine`, and `DeclaredSteps` explains them. An
   * absent field means 0.
   */
  readonly versionSteps?: number | undefined;
  readonly steps?: number | undefined;
  readonly checkedSteps?: number | undefined;
}

/** The declarations of all machines, sorted by `smId`. A change makes a new list, and never modifies the old one. */
export type Declarations = readonly Declaration[];

/** A machine whose code does not fit its declaration. */
export interface Mismatch {
  readonly smId: number;
  readonly error: GaiosError;
}

const UNDECLARED = { version: 1, groups: 0 };

export const declarationOf = (declarations: Declarations, smId: number): Omit<Declaration, 'smId'> => {
  for (const each of declarations) if (each.smId === smId) return each;
  return UNDECLARED;
};

export const clusterVersionOf = (declarations: Declarations): number =>
  declarationOf(declarations, SYSTEM_SM_ID).version;

const encode = (value: object): Uint8Array => new TextEncoder().encode(JSON.stringify(value));
const decode = (bytes: Uint8Array): unknown => parseJson(new TextDecoder().decode(bytes));

export const versionEntry = (smId: number, version: number, versionSteps = 0): ProposalRequest => ({
  smId: VERSIONS_SM_ID,
  payload: encode({ smId, version, ...(versionSteps > 0 && { versionSteps }) }),
});

/**
 * Makes the log entry that raises a machine's number of migration steps. The entry applies only if that number is still
 * `from`. Earlier releases of Gaios read it as a declaration of version 1, which changes nothing.
 */
export const stepsEntry = (
  smId: number,
  change: { from: number; steps: number; checkedSteps?: number },
): ProposalRequest => ({
  smId: VERSIONS_SM_ID,
  payload: encode({ smId, ...change }),
});

/**
 * Makes the log entry that records a machine's `static groups`. The entry does not affect execution, so it is addressed
 * to the audit machine, where earlier releases of Gaios ignore it.
 */
export const groupsEntry = (smId: number, groups: number): ProposalRequest => ({
  smId: AUDIT_SM_ID,
  payload: encode({ kind: 'groups', smId, groups }),
});

const GROUPS_PREFIX = encode({ kind: 'groups' }).subarray(0, -1);

/**
 * Applies a proposal to the declarations, and returns the new list. A version never goes down, and the number of groups
 * never changes once it is recorded.
 */
export const declarationsAfter = (
  before: Declarations,
  { smId: to, payload }: ProposalRequest,
): Declarations => {
  const isOfGroups = to === AUDIT_SM_ID && GROUPS_PREFIX.every((byte, at) => payload[at] === byte);
  const said = isOfGroups || to === VERSIONS_SM_ID ? declaredBy(payload) : undefined;
  if (said === undefined) return before;
  const { smId } = said;
  const after = { ...declarationOf(before, smId), smId };
  if (isOfGroups) after.groups ||= said.groups;
  else if (said.version > after.version)
    Object.assign(after, { version: said.version, versionSteps: said.versionSteps });
  else if (said.from === (after.steps ?? 0))
    Object.assign(after, { steps: said.steps }, said.checkedSteps && { checkedSteps: said.checkedSteps });
  return [...before.filter((each) => each.smId !== smId), after].toSorted((a, b) => a.smId - b.smId);
};

/**
 * Decodes the declaration in a log entry. Returns undefined if the entry is invalid, so that all replicas ignore it
 * alike.
 */
const declaredBy = (payload: Uint8Array): (Declaration & { readonly from?: unknown }) | undefined => {
  try {
    const said = { ...UNDECLARED, ...(decode(payload) as object) };
    return isDeclaration(said) ? said : undefined;
  } catch {
    return undefined;
  }
};

const isDeclaration = (value: Partial<Declaration>): value is Declaration =>
  [
    value.smId,
    value.version,
    value.groups,
    value.versionSteps ?? 0,
    value.steps ?? 0,
    value.checkedSteps ?? 0,
  ].every(Number.isSafeInteger);

export const encodeDeclarations = (declarations: Declarations): Uint8Array =>
  declarations.length === 0 ? NO_BYTES : encode(declarations);

/** @throws GaiosError STORAGE_DAMAGED */
export const decodeDeclarations = (bytes: Uint8Array): Declarations => {
  try {
    const declarations = decode(bytes) as Declarations;
    if (declarations.every(isDeclaration)) return declarations;
  } catch {
    // The bytes are not a list of objects. The error below reports that.
  }
  throw new GaiosError('STORAGE_DAMAGED', 'the versions of the machines in this checkpoint are invalid');
};

/**
 * Removes the numbers of migration steps from encoded declarations, for a cluster that is restored from a backup. All
 * its replicas begin with the same checkpoint. So the steps that they run when they load it happen at the same place in
 * the log.
 */
export const withoutSteps = (bytes: Uint8Array): Uint8Array =>
  encodeDeclarations(
    decodeDeclarations(bytes).map((each) => ({ ...each, steps: undefined, checkedSteps: undefined })),
  );

/**
 * Returns an error if the machine's code is older than the version in force, and otherwise undefined. Code that is too
 * old must neither execute that version's operations nor load its checkpoints.
 */
export const whyTooOld = (
  machine: StateMachine,
  inForce: number,
  groupIdx: number,
): GaiosError | undefined => {
  const { smId } = machine;
  const own = versionOf(machine);
  if (own >= inForce) return undefined;
  const detail =
    smId === SYSTEM_SM_ID
      ? `group ${groupIdx} has been upgraded to a newer version of Gaios than this node runs: install that version`
      : `version ${inForce} of state machine ${smId} is in force in group ${groupIdx}, but this code has only version ${own}: run the newer code`;
  return new GaiosError('MACHINE_VERSION_NEWER', detail, { facts: { groupIdx, smId, version: inForce } });
};

const whyOtherGroups = (machine: StateMachine, registered: number): GaiosError | undefined => {
  const { smId } = machine;
  const groups = keyGroupsOf(machine);
  if (groups === 0 || registered === 0 || groups === registered) return undefined;
  const detail = `the keys of state machine ${smId} are spread over ${registered} groups, and with ${groups}, calls would look for their data in other groups: write \`static groups = ${registered}\``;
  return new GaiosError('GROUP_COUNT_DIFFERS', detail, { facts: { smId, groups, registered } });
};

/**
 * Returns the first machine whose code does not fit its declaration. A machine that this node does not have is no
 * mismatch: it stalls its group only when an operation for it comes up.
 */
export const mismatchOf = (
  declarations: Declarations,
  machines: { get(smId: number): StateMachine | undefined },
  groupIdx: number,
): Mismatch | undefined => {
  for (const { smId, version, groups } of declarations) {
    const machine = machines.get(smId);
    const error = machine && (whyTooOld(machine, version, groupIdx) ?? whyOtherGroups(machine, groups));
    if (error !== undefined) return { smId, error };
  }
  return undefined;
};
