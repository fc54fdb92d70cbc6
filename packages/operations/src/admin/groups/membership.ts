/**
 * `/membership`: shows the members of the groups, plans a change, and makes it while reporting its progress.
 * `/group/destroy` ends a group. `/autopilot` pauses and resumes the changes that a cluster makes by itself.
 */

import type { MembershipOperation } from '@gaios/config-sm';
import { isForStranger, restOf } from '@gaios/config-sm/internal';
import { GaiosError } from '@gaios/sm-base';
import {
  type ChangedMembership,
  type ChangeOptions,
  inStages,
  INSTANCE_MAX,
  changeAllGroups,
  whyNotLeave,
  whyNotLeaveFirst,
} from '@gaios/engine/internal';
import type { NodeEvents } from '../../api/node-types.ts';
import { booleanField, integerField, invalid, type Fields } from '../body.ts';
import { operationOf } from '../operations.ts';
import {
  get,
  post,
  chosenGroup,
  groupsOf,
  optionsOf,
  queriedGroups,
  requiredGroup,
  timeoutOf,
  type ActionCall,
} from '../source.ts';

/** The result for one group. `unchanged`: the operation was already done there. */
export type GroupEnd =
  | { readonly groupIdx: number; readonly changed: ChangedMembership }
  | { readonly groupIdx: number; readonly unchanged: true; readonly version: number }
  | { readonly groupIdx: number; readonly error: unknown };

export const membershipRoutes = {
  '/membership': get((source, query) => ({
    code: 200,
    body: {
      nodeId: source.nodeId,
      groups: queriedGroups(source, query).map((groupIdx) => source.showMembership(groupIdx)),
    },
  })),

  '/membership/plan': post('a plan', ['group', 'operation'], async ({ source, changes, fields }) => {
    const operation = operationOf(fields['operation'], source.nodeId);
    const group = chosenGroup(source, fields);
    const alone = group === 0 ? whyNotLeaveFirst(await changes.currentGroups(), operation) : undefined;
    const refusal = group === 'all' ? await whyNotLeave({ source, changes }, operation, {}) : alone;
    if (refusal !== undefined) throw refusal;
    const ends = await inStages(group === 'all' ? groupsOf(source) : [group], async (groupIdx) => ({
      groupIdx,
      plan: await source.planMembership(groupIdx, operation),
    }));
    const [first] = ends;
    // An invalid operation fails in every group. One error is enough then.
    if (first !== undefined && 'error' in first && ends.every((each) => 'error' in each)) throw first.error;
    return { groups: ends };
  }),

  '/membership/change': post(
    'a change',
    ['group', 'operation', 'force', 'version', 'timeoutMs'],
    async (call) => {
      const { source, fields, signal, progress } = call;
      const operation = operationOf(fields['operation'], source.nodeId);
      const options: ChangeOptions = { ...changeOptions(fields), signal };
      const group = chosenGroup(source, fields);
      const all = group === 'all' ? groupsOf(source) : [group];
      if (options.version !== undefined && all.length > 1)
        throw invalid('`version` needs `group`, since each group has a version of its own');
      const groups = new Set(all);
      const follow = (event: NodeEvents['membershipProgress'][0]): void => {
        if (groups.has(event.groupIdx)) progress(event);
      };
      source.on('membershipProgress', follow);
      try {
        const change = changer(call, operation, all, options, group === 'all');
        const ends = await (group === 'all'
          ? changeAllGroups(call, operation, all, options, change)
          : inStages(all, change));
        const failed = ends.filter((each) => 'error' in each);
        if (failed.length === ends.length) throw commonError(failed);
        return { groups: ends };
      } finally {
        source.off('membershipProgress', follow);
      }
    },
  ),

  '/autopilot': post('a request to the autopilot', ['isPaused', 'timeoutMs'], async (call) => {
    const { isPaused } = call.fields;
    if (typeof isPaused !== 'boolean') throw invalid('`isPaused` must be true or false');
    if (call.autopilot === undefined)
      throw invalid('this node runs without the option `discover`, so it has no autopilot');
    await call.autopilot.setPaused(isPaused, optionsOf(call));
    return { isPaused };
  }),

  '/group/destroy': post(
    'a request to destroy a group',
    ['group', 'deleteData', 'timeoutMs'],
    async (call) => {
      const groupIdx = requiredGroup(call.fields);
      await call.changes.destroyGroup(groupIdx, optionsOf(call), !booleanField(call.fields, 'deleteData'));
      return { groupIdx };
    },
  ),
};

const changeOptions = (fields: Fields): ChangeOptions => {
  const version = integerField(fields, 'version', 0, INSTANCE_MAX);
  const force = booleanField(fields, 'force');
  return { ...timeoutOf(fields), force, ...(version === undefined ? {} : { version }) };
};

/**
 * Skips the groups in which the operation is already done. If it is done in all of them, each group confirms that. A call
 * that cannot be a repetition is then a mistake, and is made to get its error.
 */
const changer = (
  { source, changes }: ActionCall,
  operation: MembershipOperation,
  all: readonly number[],
  options: ChangeOptions,
  isPart: boolean,
): ((groupIdx: number) => Promise<GroupEnd>) => {
  const memberships = all.map((groupIdx) => source.showMembership(groupIdx));
  const rests = new Map(memberships.map((each) => [each.groupIdx, restOf(each, operation)]));
  const isDone = [...rests.values()].every((rest) => rest === undefined);
  const continues = isDone && !isForStranger(memberships, operation) && mayBeRepeated(operation, changes);
  return async (groupIdx) => {
    const rest = isDone ? operation : rests.get(groupIdx);
    if (rest === undefined)
      return { groupIdx, unchanged: true, version: source.showMembership(groupIdx).version };
    try {
      return { groupIdx, changed: await changes.change(groupIdx, rest, options, { isPart, continues }) };
    } catch (error) {
      throw isDone ? asNothingToDo(error, operation) : error;
    }
  };
};

/** An id that this node has never known is probably mistyped. A change that is over may be completed, not taken back. */
const mayBeRepeated = (operation: MembershipOperation, changes: ActionCall['changes']): boolean => {
  if (operation.kind === 'removeMember') return changes.hasKnown(operation.nodeId);
  if (operation.kind === 'changeMember') return changes.hasKnown(operation.from);
  return operation.kind !== 'takeBack';
};

/** A node that has joined since cannot tell a wrong id from that of a removed node, so the message serves both. */
const asNothingToDo = (error: unknown, operation: MembershipOperation): unknown => {
  if (!(error instanceof GaiosError) || error.code !== 'UNKNOWN_MEMBER' || operation.kind === 'changeAddress')
    return error;
  const { code, facts, outcome } = error;
  const detail = `node ${String(facts['nodeId'])} is not a member, so nothing was changed. If you have repeated a change, see \`gaios member list\`: it may be complete`;
  return new GaiosError(code, detail, { facts, ...(outcome === undefined ? {} : { outcome }) });
};

/** The error if all groups failed: the one of the first group, with the indexes of all. */
const commonError = (failed: readonly GroupEnd[]): unknown => {
  const errors = failed.flatMap((each) => ('error' in each ? [each.error] : []));
  // That a node has to stay in group 0 may only follow from the failure of another group.
  const first =
    errors.find((error) => !(error instanceof GaiosError && 'memberOf' in error.facts)) ?? errors[0];
  if (failed.length === 1 || !(first instanceof GaiosError)) return first;
  const { code, message, facts, outcome, cause } = first;
  return new GaiosError(code, message, {
    facts: { ...facts, groups: failed.map(({ groupIdx }) => groupIdx) },
    cause,
    ...(outcome === undefined ? {} : { outcome }),
  });
};
