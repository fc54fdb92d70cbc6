/** Reads from the nodes' status which handlers were given up or are refused, and puts that into words. */

import type { NodeStatus } from 'gaios/engine';
import { grouped } from '@gaios/operations/client/internal';
import type { GivenUpHandler } from '@gaios/services/internal';
import { answersOf, askEach, type Heard } from './ask.ts';
import { groupsText } from '../table.ts';

export type Entry = Pick<GivenUpHandler, 'instanceId' | 'batchIndex'>;
export type InGroup = { readonly groupIdx: number };

export const entryText = ({ instanceId, batchIndex = 0 }: Entry): string =>
  batchIndex === 0 ? `${instanceId}` : `${instanceId}.${batchIndex}`;

export const givenUpIn = ({ groups }: NodeStatus): (InGroup & GivenUpHandler)[] =>
  groups.flatMap(({ groupIdx, givenUp = [] }) => givenUp.map((each) => ({ groupIdx, ...each })));

export const handlerText = ({ kind, machine, name, subject, ...entry }: GivenUpHandler): string =>
  `the ${kind === 'continuation' ? 'continuation of' : kind} ${machine}.${name} at instance ${entryText(entry)}` +
  (subject === undefined ? '' : ` (called by ${JSON.stringify(subject)})`);

type Refused = InGroup & Pick<GivenUpHandler, 'smId' | 'machine' | 'name'>;

export const refusedIn = ({ groups }: NodeStatus): Refused[] =>
  groups.flatMap(({ groupIdx, machines = [] }) =>
    machines.flatMap(({ smId, name: machine, refused = [] }) =>
      refused.map((name) => ({ groupIdx, smId, machine, name })),
    ),
  );

export const byMember = (
  all: readonly Refused[],
  text: (member: string, groups: string) => string,
): string[] =>
  grouped(all, ({ smId, name }) => `${smId}/${name}`).map((some) =>
    text(
      `${some[0].machine}.${some[0].name}`,
      groupsText([...new Set(some.map(({ groupIdx }) => groupIdx))]),
    ),
  );

/**
 * The lines for `gaios status` that say who has called the handlers that were given up, and which handlers are refused.
 */
export const skipRemarks = async (heard: readonly Heard<NodeStatus>[]): Promise<string[]> => {
  const hasCaller = (status: NodeStatus): boolean => givenUpIn(status).some(({ kind }) => kind === 'command');
  const stalled = heard
    .filter((each) => 'answer' in each && hasCaller(each.answer))
    .map(({ client }) => client);
  const shown = answersOf(await askEach(stalled, (client) => client.getValues('/machine/given-up')));
  const callers = shown
    .flatMap((answer) => answer?.givenUp ?? [])
    .filter(({ subject }) => subject !== undefined)
    .map((each) => `group ${each.groupIdx} is stalled by ${handlerText(each)}`);
  const isHidden = shown.length > 0 && shown.every((answer) => answer === undefined);
  return [
    ...new Set(callers),
    ...(isHidden ? ['To see who has called that command, add --secret-file or a certificate.'] : []),
    ...byMember(
      answersOf(heard).flatMap(refusedIn),
      (member, groups) =>
        `${member} is refused in ${groups}: its calls fail until the next release, or until \`gaios machine allow\`.`,
    ),
  ];
};
