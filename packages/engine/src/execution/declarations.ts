/**
 * What a group's log has fixed about its machines on bytes: the `static version` in force, the steps of `migrations` and, in group 0, the `static groups`
 * (docs/internals/machines.md, "Versions of a StateMachine"). The version of the membership machine is the cluster version. An entry
 * takes effect at the end of its instance.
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
  /** 0: no number is recorded. */
  readonly groups: number;
  /** Of a `SqliteStateMachine`, as in `DeclaredSteps`. Absent: 0. */
  readonly versionSteps?: number | undefined;
  readonly steps?: number | undefined;
  readonly checkedSteps?: number | undefined;
}

/** Sorted by `smId`. The list is replaced, and never changed. */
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

/** Raises the number of steps, if it is still `from`. Earlier releases take it for an entry of version 1, which changes nothing. */
export const stepsEntry = (
  smId: number,
  change: { from: number; steps: number; checkedSteps?: number },
): ProposalRequest => ({
  smId: VERSIONS_SM_ID,
  payload: encode({ smId, ...change }),
});

/** This entry changes no execution. So it is a value of the audits, which earlier releases pass over. */
export const groupsEntry = (smId: number, groups: number): ProposalRequest => ({
  smId: AUDIT_SM_ID,
  payload: encode({ kind: 'groups', smId, groups }),
});

const GROUPS_PREFIX = encode({ kind: 'groups' }).subarray(0, -1);

/** The declarations after a proposal. A version never goes down, and the first number of groups stays. */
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

/** All replicas pass over an invalid entry. */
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
    // It is no list of objects.
  }
  throw new GaiosError('STORAGE_DAMAGED', 'the versions of the machines in this checkpoint are invalid');
};

/**
 * The encoded declarations for a cluster that is restored. All its replicas begin with one checkpoint, so the steps that they run
 * when they load it are at one place of the log.
 */
export const withoutSteps = (bytes: Uint8Array): Uint8Array =>
  encodeDeclarations(
    decodeDeclarations(bytes).map((each) => ({ ...each, steps: undefined, checkedSteps: undefined })),
  );

/** Why this code must neither execute nor load what belongs to the version in force. */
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

/** The first machine whose code does not fit. A machine that is missing stalls its group only at its next operation. */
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
