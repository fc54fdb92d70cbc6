/** Parses the command line, runs the command that it names, and returns the exit code. */

import { Command, CommanderError } from 'commander';
import { version } from '@gaios/sm-base/internal';
import { loadCommands } from './commands.ts';
import { CliError, exitCodes, tellFailure } from './failure.ts';
import { textOnly, type CliIo } from './io.ts';
import { withoutCredentials } from './parse.ts';

const EXIT_CODES = `
Exit codes: ${exitCodes.ok} done, ${exitCodes.failed} refused or failed, ${exitCodes.usage} invalid command line, \
${exitCodes.unreachable} no node could be reached, ${exitCodes.interrupted} interrupted.
`;

/** Resolves with the exit code; never rejects. */
export const run = (argv: readonly string[], io: CliIo): Promise<number> => runWith(argv, textOnly(io));

const runWith = async (argv: readonly string[], io: CliIo): Promise<number> => {
  // What follows `--` is no option of this command.
  const json = argv.slice(0, argv.includes('--') ? argv.indexOf('--') : undefined).includes('--json');
  const program = build(io, json, argv);
  try {
    for (const register of await loadCommands(argv)) register(program, io);
    await program.parseAsync([...argv], { from: 'user' });
    return exitCodes.ok;
  } catch (error) {
    if (!(error instanceof CommanderError)) return tellFailure(error, io, json);
    if (error.exitCode === 0) return exitCodes.ok;
    // Without --json, commander has already printed the error.
    if (json) tellFailure(new CliError(redacted(error.message, argv).replace(/^error: /, '')), io, json);
    return exitCodes.usage;
  }
};

/** Commander quotes what it refuses, such as `--token=SECRET` or `--admin user:password@host`. */
const redacted = (message: string, argv: readonly string[]): string =>
  argv.reduce((text, arg) => {
    const [, flag, value = arg] = /^(--[^=]+(?==)|-[^-])=?(.+)$/s.exec(arg) ?? [];
    const shown = withoutCredentials(value);
    const rest = flag === undefined ? text : text.replaceAll(`option '${arg}'`, () => `option '${flag}'`);
    return rest.replaceAll(`'${value}'`, () => `'${shown}'`).replaceAll(`"${value}"`, () => `"${shown}"`);
  }, message);

const build = (io: CliIo, json: boolean, argv: readonly string[]): Command => {
  const program = new Command('gaios')
    .description('Runs, inspects and changes Gaios clusters.')
    .version(version)
    .commandsGroup('Help:')
    .helpCommand(true)
    .addHelpText('after', EXIT_CODES)
    .showSuggestionAfterError();
  // Both settings must come before the sub-commands are created, because these inherit them.
  program.configureOutput({
    writeOut: (text) => io.out(text),
    writeErr: (text) => json || io.err(text),
    outputError: (text, write) => write(redacted(text, argv)),
  });
  program.exitOverride();
  return program;
};
