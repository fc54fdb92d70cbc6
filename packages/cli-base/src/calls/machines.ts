/** Finds the machine that a command names, and lists what there is. */

import type { MemberDescription } from '@gaios/handles/internal';
import type { ListedMachine, ListedMember } from '@gaios/services/internal';
import { jsonLine } from '../command.ts';
import { CliError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { ranges, table } from '../table.ts';
import { usage, type CallFlags } from './options.ts';
import type { ClientPorts, PortRequest } from './ports.ts';
import { argumentText } from './schema-text.ts';

type Kind = MemberDescription['kind'];

export interface FoundMachine {
  readonly members: readonly MemberDescription[];
  /** Its `static groups`. */
  readonly groups: number | undefined;
  readonly offersWatch: () => Promise<boolean>;
  /** What a client needs in order to make a handle. */
  readonly identity: { readonly smId: number; readonly hasSlots: boolean; readonly isKeyed: boolean };
  /** Path and query for one of its members. @throws CliError usage if the group is not named as the machine needs it */
  readonly requestFor: (name: string, groupIdx?: number) => Required<Pick<PortRequest, 'path' | 'query'>>;
}

/** The answer to `GET /machines/<machine>`. */
interface Description {
  readonly members?: MemberDescription[];
  readonly groups?: number;
  readonly smId: number;
  readonly hasSlots?: true;
  readonly isKeyed?: true;
}

/** `wanted` is an `smName` or an `smId`. People also type the name of the class, which only the list of all knows. */
export const findMachine = async (
  ports: ClientPorts,
  wanted: string,
  flags: CallFlags,
): Promise<FoundMachine> => {
  if (/^([A-Za-z][\w-]*|[1-9]\d{0,7})$/.test(wanted))
    try {
      return await described(ports, wanted, flags);
    } catch (error) {
      if (!(error instanceof CliError) || error.code !== 'UNKNOWN_STATE_MACHINE' || /^\d/.test(wanted))
        throw error;
    }
  const { smName, smId } = oneOf(await allMachines(ports), wanted);
  return described(ports, smName ?? String(smId), flags);
};

/** Also finds a node that answers, so that no command is lost in one that hangs. */
const described = async (ports: ClientPorts, machine: string, flags: CallFlags): Promise<FoundMachine> => {
  const { key, groups, group: groupIdx } = flags;
  const path = `/machines/${machine}`;
  const asked = await ports
    .json<Description>({ path, query: { key, groups, groupIdx } })
    .catch((error: unknown) => {
      const lacksGroups = key !== undefined && groups === undefined;
      if (!lacksGroups || !(error instanceof CliError) || error.code !== 'INVALID_ARGUMENT') throw error;
      throw usage(`machine ${machine} has no \`static groups\`, so --key also needs --groups`);
    });
  const { members } = asked;
  if (!Array.isArray(members)) throw new CliError('the address is not a Gaios client port');
  // Only the list of all tells whether a class with feeds offers all its events, too.
  const offersWatch = async (): Promise<boolean> =>
    members.every(({ kind }) => kind !== 'feed') ||
    oneOf(await allMachines(ports), machine, groupIdx).offersWatch;
  const identity = { smId: asked.smId, hasSlots: asked.hasSlots === true, isKeyed: asked.isKeyed === true };
  const requestFor: FoundMachine['requestFor'] = (name, group = groupIdx) => {
    const member = members.find((each) => each.name === name);
    // The node looks for the answer of a command that a release has renamed.
    const mayDerive = (member === undefined && name !== 'watch' ? members : [member]).some(
      (each) => each?.derivesKey,
    );
    if (asked.groups !== undefined && (key ?? group) === undefined && !mayDerive)
      throw usage(`machine ${machine} is spread over several groups: choose one with --key`);
    return { path: `${path}/${encodeURIComponent(name)}`, query: { key, groups, groupIdx: group } };
  };
  return { members, groups: asked.groups, offersWatch, identity, requestFor };
};

/** With the schemas of its members. */
export const listedMachine = async (
  ports: ClientPorts,
  wanted: string,
  groupIdx?: number,
): Promise<ListedMachine> => oneOf(await allMachines(ports), wanted, groupIdx);

const allMachines = async (ports: ClientPorts): Promise<readonly ListedMachine[]> => {
  const { machines } = await ports
    .json<{ machines?: ListedMachine[] }>({ path: '/machines' })
    .catch((error: unknown) => {
      if (!(error instanceof CliError) || error.code !== 'UNKNOWN_NAME') throw error;
      throw new CliError(
        'the node runs a release that cannot list its machines: upgrade it, or name an smId and a member',
      );
    });
  if (Array.isArray(machines)) return machines;
  throw new CliError('the address is not a Gaios client port');
};

const oneOf = (all: readonly ListedMachine[], wanted: string, groupIdx?: number): ListedMachine => {
  const there = all.filter(({ groupIdxs }) => groupIdx === undefined || groupIdxs.includes(groupIdx));
  const named = there.filter(({ smName, smId }) => smName === wanted || String(smId) === wanted);
  const found = named.length > 0 ? named : there.filter(({ className }) => className === wanted);
  const [first] = found;
  if (first !== undefined && found.every(({ smId }) => smId === first.smId)) return first;
  const texts = (first === undefined ? there : found).map(
    ({ smName, smId, className }) => smName ?? `${smId} (${className})`,
  );
  if (first !== undefined)
    throw usage(`several machines have the class ${wanted}; name one of ${texts.join(', ')}`);
  const id = /^\d+$/.test(wanted) ? wanted : 'SM_ID';
  throw new CliError(
    `there is no typed machine ${wanted}; the typed machines are ${texts.join(', ') || 'none'}. To reach a StateMachine, give its smId and a method: \`gaios call ${id} propose JSON\`, \`gaios call ${id} read JSON\` or \`gaios watch ${id} read JSON\`. For a KeyedStateMachine, add \`--key KEY\``,
    {
      code: 'UNKNOWN_STATE_MACHINE',
    },
  );
};

/** Prints all machines, or the members of one that have these kinds. */
export const list = async (
  ports: ClientPorts,
  { wanted, kinds }: { readonly wanted: string | undefined; readonly kinds: readonly Kind[] },
  flags: CallFlags,
  io: CliIo,
): Promise<void> => {
  const machines = await allMachines(ports);
  const membersOf = (machine: ListedMachine): ListedMember[] => [
    ...machine.members.filter(({ kind }) => kinds.includes(kind)),
    ...(kinds.includes('feed') && machine.offersWatch ? [ALL_EVENTS] : []),
  ];
  if (wanted !== undefined) {
    const machine = oneOf(machines, wanted, flags.group);
    const rows = membersOf(machine).map((each) => [each.name, each.kind, argumentText(each)]);
    return io.out(flags.json ? jsonLine(machine) : table(['NAME', 'KIND', 'ARGUMENT'], rows));
  }
  const rows = machines.map((each) => [
    each.smName,
    each.smId,
    each.className,
    `${ranges(each.groupIdxs)}${each.groups === undefined ? '' : ' by key'}`,
    membersOf(each)
      .map(({ name }) => name)
      .join(', '),
  ]);
  io.out(flags.json ? jsonLine({ machines }) : table(['MACHINE', 'ID', 'CLASS', 'GROUPS', 'NAMES'], rows));
};

export const ALL_EVENTS: ListedMember = { name: 'watch', kind: 'feed', takesArgument: false };
