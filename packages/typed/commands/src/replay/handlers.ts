/** Follows the handlers of a class through the check of a deployment: which have run, which should have, and which are gone. */

import type { Definition } from '@gaios/machine';
import { printable } from '@gaios/sm-base';
import { classNameOf } from '@gaios/backups/restore/internal';
import type { Coverage, Handlers } from '@gaios/cli-base/tools/internal';

/** The field of a member that holds the code which an entry can run. */
const CODE = ['handler', 'continuation'];

/** Notes which handlers of this version run from here on. The entries do not tell, since timers fire within any of them. */
export const watchHandlers = (coverage: Coverage, definition: Definition): void => {
  const { run } = handlersOf(coverage, definition);
  for (const [name, member, field, code] of codeOf(definition)) {
    const noting = (...parameters: unknown[]): unknown => {
      run.add(name);
      return code(...parameters);
    };
    Reflect.set(member, field, noting);
  }
};

/** Notes that the handlers of this version should run. If the deployed class is given as `before`, only its handlers count. */
export const expectHandlers = (coverage: Coverage, definition: Definition, before?: Definition): void => {
  const { expected } = handlersOf(coverage, definition);
  for (const [name] of codeOf(definition)) if (before?.members.has(name) !== false) expected.add(name);
};

const handlersOf = (coverage: Coverage, { machine, version, release }: Definition): Handlers => {
  const ofClass = version === 1 ? '' : ` (version ${version})`;
  return coverage.handlersOf(`${classNameOf(machine)}${release === undefined ? ofClass : ' (new release)'}`);
};

type Code = (...parameters: unknown[]) => unknown;

const codeOf = ({ members }: Definition): [name: string, member: object, field: string, code: Code][] =>
  [...members].flatMap(([name, member]) =>
    CODE.filter((field) => member.kind !== 'view' && typeof Reflect.get(member, field) === 'function').map(
      (field): [string, object, string, Code] => [name, member, field, Reflect.get(member, field) as Code],
    ),
  );

/** Describes a change that the log need not show, and that stalls a node as soon as an entry meets it. */
export const changeOf = (before: Definition, after: Definition): string | undefined => {
  const name = classNameOf(after.machine);
  const advice = after.isStrict
    ? 'Undo the change, and make it in a new version of the class.'
    : 'Put it back.';
  for (const [member, { kind }] of before.members)
    if (kind !== 'view' && kind !== 'feed' && after.find(kind, member) === undefined)
      return `${name} no longer has the ${kind} ${printable(member)}. ${advice}`;
  if (before.rules.fields?.join() === after.rules.fields?.join()) return undefined;
  return `The fields or migrations of ${name} have changed. ${advice}`;
};
