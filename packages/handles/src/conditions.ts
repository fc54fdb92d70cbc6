/** The options that the handle of a `StateMachine` shares with `node.propose` (docs/internals/machines.md, "Request ids and fences"). */

import { OTHER_MASTER, type Conditions } from '@gaios/sm-base/internal';
import { checkRequestId, type GaiosError } from '@gaios/sm-base';
import type { HandleProposeOptions } from './types.ts';

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const isIntegerFrom = (least: number, value: unknown): boolean =>
  Number.isSafeInteger(value) && (value as number) >= least;

export const whyNoConditions = ({
  requestId,
  ifMasterVersion = 1,
  confirm = 'majority',
}: HandleProposeOptions): string | undefined => {
  if (confirm !== 'majority') return "confirm must be 'majority'";
  const isMaster = isObject(ifMasterVersion)
    ? isIntegerFrom(0, ifMasterVersion.groupIdx) && isIntegerFrom(1, ifMasterVersion.version)
    : isIntegerFrom(1, ifMasterVersion);
  if (!isMaster) return 'ifMasterVersion must be an integer from 1, or { groupIdx, version } of a master';
  try {
    if (requestId !== undefined) checkRequestId(requestId);
    return undefined;
  } catch (error) {
    return (error as GaiosError).message;
  }
};

/** Copies the options of a call, since the caller may reuse its objects while the call waits, or follows its slot. */
export const withOwnOptions = (parameters: readonly unknown[]): readonly unknown[] => {
  const options = parameters[1] as HandleProposeOptions | null | undefined;
  if (options?.requestId === undefined && options?.ifMasterVersion === undefined) return parameters;
  const { requestId, ifMasterVersion: master } = options;
  const own: HandleProposeOptions = {
    ...options,
    requestId: isObject(requestId) ? { clientId: requestId.clientId, number: requestId.number } : requestId,
    ifMasterVersion: isObject(master) ? { groupIdx: master.groupIdx, version: master.version } : master,
  };
  return [parameters[0], own, ...parameters.slice(2)];
};

/** The group to which a call is sent. */
export interface Destination {
  readonly groupIdx: number;
  /** The call's slot may have been in another group. */
  readonly hasMoved: boolean;
  /** Whether this process is a node that the group's log names as its master. */
  readonly isMaster: ((groupIdx: number) => boolean) | undefined;
}

/**
 * Each group counts its masters by itself. So the version of a former owner's master may equal that of the present owner's,
 * and must not be compared with it.
 */
export const conditionsOf = (
  { requestId, ifMasterVersion: master, confirm }: HandleProposeOptions,
  { groupIdx, hasMoved, isMaster }: Destination,
): Conditions => {
  if (master === undefined) return { requestId, confirm };
  const isOfGroup = isObject(master)
    ? master.groupIdx === groupIdx
    : !hasMoved || isMaster?.(groupIdx) === true;
  const version = isObject(master) ? master.version : master;
  return { requestId, confirm, ifMasterVersion: isOfGroup ? version : OTHER_MASTER };
};
