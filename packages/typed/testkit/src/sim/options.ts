/** The options of `simulate` and `runScenario` for both kinds of machine, and the checks of those for typed machines. */

import { GaiosError } from '@gaios/sm-base';
import { BASE_OPTIONS, type BaseRunOptions, type BaseSimulateOptions } from '@gaios/testkit-base/internal';
import type { OptionNames } from '@gaios/testkit-base/util/internal';
import type { MachineOptions, SimulatedClass } from './machine-options.ts';

export interface RunOptions<Class extends SimulatedClass = SimulatedClass>
  extends BaseRunOptions, MachineOptions<Class> {}

export interface SimulateOptions<Class extends SimulatedClass = SimulatedClass>
  extends BaseSimulateOptions, RunOptions<Class> {
  /** Whether a failed run of `machines` is repeated to find a smaller one. Default true. */
  readonly shrink?: boolean;
}

export const ALL_OPTIONS: OptionNames<SimulateOptions> = {
  ...BASE_OPTIONS,
  machines: true,
  from: true,
  clients: true,
  performers: true,
  invariant: true,
  check: true,
  globalInvariant: true,
  globalCheck: true,
  mayFail: true,
  deploy: true,
  reset: true,
  shrink: true,
};

export const isModule = (machines: unknown): machines is URL | string | Uint8Array =>
  typeof machines === 'string' ||
  ArrayBuffer.isView(machines) ||
  Object.prototype.toString.call(machines) === '[object URL]';

/** Refuses options that would be ignored, since a test would then pass and test nothing. @throws GaiosError INVALID_ARGUMENT */
export const checkMachineOptions = (options: RunOptions): void => {
  const { machines, clients = [] } = options;
  const unfit =
    machines === undefined
      ? ([
          'clients',
          'performers',
          'invariant',
          'check',
          'globalInvariant',
          'globalCheck',
          'mayFail',
          'deploy',
        ] as const)
      : (['stateMachine', 'workload'] as const);
  const name = unfit.find((each) => options[each] !== undefined);
  if (name !== undefined) {
    const problem = `\`${name}\` ${machines === undefined ? 'needs' : 'cannot be combined with'} \`machines\``;
    const advice = /invariant|check/i.test(name) ? '; with `stateMachine`, use `workload.invariant`' : '';
    throw new GaiosError('INVALID_ARGUMENT', problem + advice);
  }
  if (options.from !== undefined && !isModule(machines))
    throw new GaiosError('INVALID_ARGUMENT', '`from` needs a module as `machines`');
  if (options.deploy !== undefined && isModule(machines))
    throw new GaiosError(
      'INVALID_ARGUMENT',
      '`deploy` needs classes as `machines`; with a module, use `from`',
    );
  if (!Array.isArray(clients) || clients.some((each) => typeof each !== 'function'))
    throw new GaiosError('INVALID_ARGUMENT', '`clients` must be an array of functions');
};
