/** Loads the module of the option `threads`. */

import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { SMFac, StateMachine, type GaiosError } from '@gaios/sm-base';
import { invalidOptions, RUNS_ON_THREADS } from '@gaios/sm-base/internal';

interface Given {
  readonly directory: string;
  readonly kind: string;
  readonly options: unknown;
}

type MachineClass = new (given: Given) => StateMachine;

/** The machine classes have this method. Their services read the state on the main thread. */
const REPLICA = Symbol.for('gaios.replica');

/** Makes the machines of one group. */
export type MakeMachines = (directory: string, kind: string) => StateMachine[];

export const moduleUrl = (module: URL | string): string =>
  typeof module !== 'string' || module.startsWith('file:')
    ? String(module)
    : pathToFileURL(resolve(module)).href;

/** Compares names, since the module may import another copy of Gaios. */
export const isMachineClass = (value: unknown): value is new (given: object) => StateMachine => {
  if (typeof value !== 'function') return false;
  const base = Object.getPrototypeOf(value) as { readonly name?: string } | null;
  return base?.name === StateMachine.name || isMachineClass(base);
};

/** Rejects with what the module throws, or with INVALID_OPTIONS. The returned function throws INVALID_OPTIONS, and what a constructor throws. */
export const importMachines = async (url: string, options: unknown): Promise<MakeMachines> => {
  const refusal = (problem: string): GaiosError =>
    invalidOptions([{ option: 'threads.module', value: url, problem }]);
  const exported = (await import(url).catch((error: unknown) => {
    if (!(error instanceof SyntaxError)) throw error;
    // If a file does not parse, neither the message nor the stack of the error names any file.
    const problem = `cannot be loaded because of a syntax error: ${error.message}`;
    throw Object.assign(refusal(problem), { cause: error });
  })) as object;
  const classes = [...new Set(Object.values(exported))].filter(isMachineClass);
  const make = (Class: MachineClass, directory: string, kind: string): StateMachine[] => {
    if (REPLICA in Class.prototype)
      throw refusal(`exports ${Class.name}, but a typed machine cannot run on a thread`);
    const machine = new Class({ directory, kind, options });
    if (machine.needCallBeforePropose)
      throw refusal(`exports ${Class.name}, but beforePropose cannot be called on a thread`);
    if ((machine.smId as number | undefined) !== undefined) {
      Reflect.defineProperty(machine, RUNS_ON_THREADS, { value: true, configurable: true });
      return [machine];
    }
    // A class without an id that other exported classes extend is their abstract base.
    if (classes.some((other) => other.prototype instanceof Class)) return [];
    // `SMFac` explains why a `static smId` is not enough.
    if ('smId' in Class) return [machine];
    throw refusal(`exports ${Class.name}, which has no smId: give its objects one, or do not export it`);
  };
  return (directory, kind) => {
    const machines = classes.flatMap((Class) => make(Class, directory, kind));
    if (machines.length === 0) throw refusal('must export a subclass of StateMachine');
    return new SMFac(0, machines).users();
  };
};
