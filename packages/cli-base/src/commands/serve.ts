/** `gaios serve`: runs one node in the foreground (docs/server.md). */

import { GaiosError, printable } from '@gaios/sm-base';
import { checkStart } from 'gaios/command/internal';
import { RELEASE_DEFAULTS } from '@gaios/services/internal';
import { jsonLine, withExamples, withJson, type Register } from '../command.ts';
import { CliError, usageError } from '../failure.ts';
import { isServerIo } from '../io.ts';
import { loadToServe, ModuleFailure } from '../module/machines-module.ts';
import { checkGroupCount, checkIgnored, checkMachines, checkReleased, summaryOf } from '../server/check.ts';
import { runService, whenAborted, withModule } from '../server/service.ts';
import { asUsage, optionsOf, withSettings } from '../server/setting-flags.ts';
import { allTuningHelp, commonTuningHelp } from '../server/tuning-help.ts';

interface Flags {
  readonly check?: true;
  readonly label?: string;
  readonly persistentData?: true;
  readonly helpTuning?: true;
  readonly json?: true;
}

const MORE_HELP =
  '\nEach flag can also be set as an environment variable (GAIOS_DATA_DIR) or as a key in the config file (dataDir).\n' +
  'Flags override variables, and variables override the file. --label has only a variable, GAIOS_LABEL,\n' +
  'and --persistent-data is only a flag.';

/** A restart helps neither against wrong options nor against a class that a node refuses. */
const asRefusal = (error: unknown): unknown =>
  error instanceof GaiosError && error.code === 'INVALID_ARGUMENT'
    ? new CliError(error.message, { exit: 'usage', code: error.code, facts: error.facts, cause: error })
    : asUsage(error);

export const registerServe: Register = (parent, io) => {
  const command = parent
    .command('serve')
    .description('run a node with the state machines that a module exports')
    .argument(
      '[module]',
      'JavaScript or TypeScript file that names or exports the machines, or a built release; default: locks, queues and maps',
    )
    .option('--check', 'check the options and the module, and exit')
    .option('--label <text>', 'what `gaios status` shows beside the hash of the release, such as a commit')
    .option(
      '--persistent-data',
      'with --discover: the data folder outlasts the process, so a release gets its time limit',
    )
    .option('--help-tuning', 'list all tuning options, and exit')
    // `readOptions` refuses unknown flags. Commander would suggest none that the help hides.
    .allowUnknownOption()
    .allowExcessArguments()
    .addHelpText('after', () => `\n${commonTuningHelp()}${MORE_HELP}`);
  const args = withSettings(command);
  command.action(async (_module: unknown, flags: Flags) => {
    if (flags.helpTuning) return io.out(allTuningHelp());
    const unknown = command.args.filter((each) => each.startsWith('-'));
    const { GAIOS_LABEL, ...env } = io.env;
    const label = (flags.label ?? GAIOS_LABEL) || undefined;
    const sources = { args: [...args, ...unknown], env, defaults: { logLevel: 'info' } };
    // An unknown flag must not be taken for the module. All others wait for it, since it may have `authenticate`.
    if (unknown.length > 0) optionsOf(sources);
    if (command.args.length > 1) throw usageError('too many arguments: name one module');
    const loading = loadToServe(command.args[0], { label }).catch((error: unknown) => {
      // A supervisor does not restart after the exit code for wrong usage.
      const mayPass = error instanceof ModuleFailure && flags.check === undefined;
      throw mayPass ? new CliError(error.message, { cause: error.cause }) : error;
    });
    const module = await Promise.race([loading, whenAborted(io.signal)]);
    if (module === undefined) return;
    if (flags.label !== undefined && module.built === undefined)
      throw usageError(`--label names a release, but ${module.name} does not export \`machines\``);
    const optionsWith = (defaults?: object): ReturnType<typeof optionsOf> =>
      optionsOf({
        ...sources,
        defaults: {
          ...sources.defaults,
          ...defaults,
          ...(module.threads && { groupCount: module.groupCount }),
        },
        clients: module.clients,
        writeLog: isServerIo(io) ? undefined : (line) => io.out(line),
      });
    const given = optionsWith();
    // With `discover`, a folder may vanish with its process. A time limit would let one slow operation end all copies.
    const keepsData = given.discover === undefined || flags.persistentData === true;
    const options = module.built !== undefined && keepsData ? optionsWith(RELEASE_DEFAULTS) : given;
    const warnings = [
      checkGroupCount(options, module, flags.check !== undefined),
      checkReleased(module),
      checkIgnored(module),
    ].filter((each) => each !== undefined);
    if (flags.check === undefined) {
      if (isServerIo(io)) io.becomeServer();
      for (const warning of warnings) options.logger?.log('warn', warning, {});
      let hasStarted = false;
      const started = (): void => void (hasStarted = true);
      return runService(options, module, { signal: io.signal, started }).catch((error: unknown) => {
        throw hasStarted ? error : asRefusal(error);
      });
    }
    await checkStart(withModule(options, module)).catch((error: unknown) => {
      throw asRefusal(error);
    });
    await checkMachines(module).catch((error: unknown) => {
      throw asRefusal(error);
    });
    if (module.built !== undefined) warnings.push(...module.built.warnings());
    for (const warning of warnings) io.err(`warning: ${warning}\n`);
    const summary = summaryOf(options, module);
    const lines = Object.entries(summary).map(([name, value]) => `  ${name}: ${printable(String(value))}\n`);
    io.out(flags.json ? jsonLine(summary) : `The options are valid.\n${lines.join('')}`);
  });
  withExamples(
    withJson(command),
    'gaios serve server.ts --discover app.internal:7100 --secret-file secret --data-dir data',
    'gaios serve server.ts --node-id 1 --nodes 1=127.0.0.1:7100 --data-dir data',
    'gaios serve server.ts --config /etc/gaios/gaios.yaml --check',
  );
};
