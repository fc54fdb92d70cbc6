/** `/machine/find`: a machine by its name, and the groups to ask for its data, whichever nodes run them. */

import { decodeValue } from '@gaios/codec';
import { groupOfKey, type AttemptOptions } from '@gaios/handles/internal';
import { GaiosError } from '@gaios/sm-base';
import { GROUP_MAX } from '@gaios/engine/internal';
import type { ListedMachine, NodeService } from '@gaios/services/internal';
import { distinct } from '@gaios/backups/util/internal';
import { integerField, invalid, onlyFields } from '../body.ts';
import { fieldsIn } from '../machine.ts';
import { get, groupsOf, type AdminSource } from '../source.ts';
import { textIn, timeoutIn } from './parameters.ts';

export const findRoutes = {
  /** Takes a machine's `smName`, id or class, and a `key`, a `group` (which may be `all`) or neither. */
  '/machine/find': get(async (source, query, { service }, { signal }) => {
    const fields = fieldsIn(query);
    onlyFields(fields, ['machine', 'key', 'group', 'timeoutMs'], 'the query');
    const key = query.get('key');
    if (key !== null && query.has('group')) throw invalid('give either a key or a group');
    const isAll = fields['group'] === 'all';
    const only = isAll ? undefined : integerField(fields, 'group', 0, GROUP_MAX);
    const all = liveGroups(source);
    const options = { timeoutMs: timeoutIn(fields), signal };
    const machine = await searchMachine(
      service,
      textIn(query, 'machine'),
      only === undefined ? all : [only],
      options,
    );
    const { smId, className, groupIdxs, groups: declared } = machine;

    // The groups to ask. For `group=all`, some of them may lack the machine.
    const choose = async (): Promise<readonly number[]> => {
      if (only !== undefined) return [only];
      if (isAll) return declared === undefined ? all : [...Array(declared).keys()];
      const groups = declared ?? (groupIdxs.includes(0) ? await registeredGroups(service, smId, options) : 0);
      if (key === null && groups <= 1) return [Math.min(...groupIdxs)];
      if (key === null)
        throw invalid(`${className} is spread over ${groups} groups: add --key, --group or --all-groups`);
      if (groups === 0) throw invalid(`${className} has never been called with a key: leave out --key`);
      return [groupOfKey(key, groups)];
    };
    return { code: 200, body: { smId, groupIdxs: await choose() } };
  }),
};

/** The groups of the cluster, as far as this node knows. */
export const liveGroups = (source: AdminSource): number[] => {
  const live = source.showGroups().filter(({ state }) => state === 'live');
  return distinct([...groupsOf(source), ...live.map(({ groupIdx }) => groupIdx)]);
};

/** A group that is out of reach matters only if no other one has the machine. */
export const searchMachine = async (
  service: NodeService,
  wanted: string,
  groupIdxs: readonly number[],
  options: AttemptOptions,
): Promise<ListedMachine> => {
  const open = new Set(groupIdxs);
  const known = new Set<string>();
  const errors: unknown[] = [];
  for (const groupIdx of open) {
    const listing = await service
      .request({ kind: 'list', groupIdx, smId: 0 }, options)
      .catch((error: unknown) => void errors.push(error));
    const listed = listing?.machines.filter((each) => each.groupIdxs.some((at) => open.has(at))) ?? [];
    const named = listed.filter(({ smName, smId }) => smName === wanted || String(smId) === wanted);
    const [first, ...others] = named.length > 0 ? named : listed.filter((each) => each.className === wanted);
    if (others.some(({ smId }) => smId !== first?.smId))
      throw invalid(`${wanted} names several machines: give the smId`);
    if (first !== undefined) return first;
    for (const { smName, className, smId } of listed) known.add(`${smName ?? className} (${smId})`);
    for (const covered of listing?.groupIdxs ?? []) open.delete(covered);
  }
  if (errors.length > 0) throw errors[0];
  const detail = `there is no typed machine ${wanted}; the typed machines are ${[...known].join(', ') || 'none'}. This command cannot read a StateMachine`;
  throw new GaiosError('UNKNOWN_STATE_MACHINE', detail);
};

const registeredGroups = async (
  service: NodeService,
  smId: number,
  options: AttemptOptions,
): Promise<number> =>
  decodeValue(
    await service.request({ kind: 'inspect', groupIdx: 0, smId, query: { of: 'groups' } }, options),
  ) as number;
