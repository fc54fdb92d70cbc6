/** `gaios call`: calls a command or view through the client port (docs/typed/data.md). */

import { printable } from '@gaios/sm-base';
import { jsonLine, withExamples, type Register } from '../command.ts';
import { CliError, exitCodes } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { callAllGroups, type Answer } from '../calls/all-groups.ts';
import { argumentOf } from '../calls/argument.ts';
import { findMachine, list } from '../calls/machines.ts';
import { portsOf, usage, withCallOptions, type CallFlags } from '../calls/options.ts';

interface Flags extends CallFlags {
  readonly idempotencyKey?: string;
  readonly allGroups?: true;
}

const EXIT_CODES = `\nFurther exit codes: ${exitCodes.rejected} the machine rejected the call, ${exitCodes.unknown} the command may have run.`;

export const registerCall: Register = (parent, io) => {
  const command = parent
    .command('call')
    .description(
      'call a typed machine or a StateMachine; without a name, list the typed machines or their members',
    )
    .argument(
      '[machine]',
      "the machine's smId; for a typed machine, also its smName or the name of its class",
    )
    .argument('[name]', 'the command or view; for a StateMachine, propose or read')
    .argument('[json]', 'the argument, operation or query; - reads it from standard input')
    .option(
      '--idempotency-key <key>',
      'run a command of a typed machine only once for this key; a repeat gets the first answer',
    )
    .option('--all-groups', "call it in every group of the machine, and print each group's result")
    .addHelpText('after', EXIT_CODES)
    .action(
      async (
        wanted: string | undefined,
        name: string | undefined,
        json: string | undefined,
        flags: Flags,
      ) => {
        const ports = portsOf(flags, io);
        if (flags.allGroups && (flags.key ?? flags.group) !== undefined)
          throw usage('--all-groups takes neither --key nor --group');
        if (wanted === undefined || name === undefined)
          return list(ports, { wanted, kinds: ['command', 'view'] }, flags, io);
        const headers = headersOf(flags);
        const body = (await argumentOf(json, io)) ?? '';
        const { members, groups, requestFor } = await findMachine(ports, wanted, flags);
        // A release may have renamed a command whose key still has an answer. Only the node can tell.
        const former = flags.idempotencyKey === undefined ? undefined : { kind: 'command' };
        const member = members.find((each) => each.name === name) ?? former;
        if (member?.kind === 'feed' || name === 'watch')
          throw usage(`${name} is a feed: use \`gaios watch\``);
        if (member === undefined) {
          const known = members.filter(({ kind }) => kind !== 'feed').map((each) => each.name);
          const detail = `machine ${wanted} has no command or view ${name}; it has ${known.join(', ') || 'none'}`;
          throw new CliError(detail, { code: 'UNKNOWN_NAME' });
        }
        const call = (groupIdx?: number): Promise<Answer> =>
          ports
            .json<Answer>({ ...requestFor(name, groupIdx), body, headers, isOnce: member.kind === 'command' })
            .catch((error: unknown) => fail(error, flags));
        if (!flags.allGroups) return print(await call(), flags, io);
        if (groups === undefined) throw usage(`--all-groups needs \`static groups\`, but ${wanted} has none`);
        if ('derivesKey' in member)
          throw usage(`${name} derives its key, so it runs in one group: leave --all-groups out`);
        return callAllGroups(groups, call, flags, io);
      },
    );
  withExamples(
    withCallOptions(command),
    'gaios call --clients localhost:7300',
    'gaios call wallet',
    `gaios call wallet transfer '{"to": "bob", "cents": 500}' --key ann`,
    'gaios call wallet total --all-groups',
    `gaios call 1 propose '{"type": "expire"}' --key acme`,
    `gaios call 1 read '{"type": "holders"}' --key acme`,
  );
};

const headersOf = ({ idempotencyKey }: Flags): Record<string, string> => {
  if (idempotencyKey === undefined) return {};
  if (!/^[ -~]{1,255}$/.test(idempotencyKey))
    throw usage('--idempotency-key takes 1 to 255 printable ASCII characters');
  // The node removes one pair of quotes. They protect spaces at the ends, and quotes of the key itself.
  return { 'idempotency-key': `"${idempotencyKey}"` };
};

const fail = (error: unknown, { idempotencyKey }: Flags): never => {
  if (!(error instanceof CliError) || (error.outcome ?? 'not-executed') === 'not-executed') throw error;
  const { message, code, facts, outcome = '' } = error;
  const advice =
    idempotencyKey === undefined
      ? 'check with a view before you repeat it'
      : 'repeat it with the same --idempotency-key';
  const text = outcome === 'executed' ? message : `${message}. The command may have run: ${advice}`;
  throw new CliError(text, { exit: 'unknown', facts, outcome, ...(code !== undefined && { code }) });
};

const print = (answer: Answer, { json }: Flags, io: CliIo): void => {
  const { result, rejection } = answer;
  if (json) io.out(jsonLine(answer));
  else if (result !== undefined) io.out(`${JSON.stringify(result, undefined, 2)}\n`);
  if (rejection === undefined) return;
  const details = rejection.details === undefined ? '' : ` ${JSON.stringify(rejection.details)}`;
  if (!json) io.err(`rejected: ${printable(rejection.code)}${details}\n`);
  throw new CliError('', { exit: 'rejected' });
};
