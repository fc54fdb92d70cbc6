/** Loads the module of the option `threads`. */

import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { SMFac, StateMachine, type GaiosError } from '@gaios/sm-base';
import { invalidOptions } from '../api/options.ts';

type MachineClass = new (options: { readonly directory: string }) => StateMachine;

/** The machine classes have this method. Their services read the state on the main thread. */
const REPLICA = Symbol.for('gaios.replica');

/** Makes the machines of one group. */
export type MakeMachines = (directory: string) => StateMachine[];

export const moduleUrl = (module: URL | string): string =>
  typeof module !== 'string' || module.startsWith('file:')
    ? String(module)
    : pathToFileURL(resolve(module)).href;

/** Compares names, since the module may import another copy of Gaios. */
const isMachineClass = (value: unknown): value is MachineClass => {
  if (typeof value !== 'function') return false;
  const base = Object.getPrototypeOf(value) as { readonly name?: string } | null;
  return base?.name === StateMachine.name || isMachineClass(base);
};

/** Rejects with what the module throws. The returned function throws INVALID_OPTIONS, and what a constructor throws. */
export const importMachines = async (url: string): Promise<MakeMachines> => {
  const classes = [...new Set(Object.values((await import(url)) as object))].filter(isMachineClass);
  const refusal = (problem: string): GaiosError =>
    invalidOptions([{ option: 'threads.module', value: url, problem }]);
  const make = (Class: MachineClass, directory: string): StateMachine[] => {
    if (REPLICA in Class.prototype)
      throw refusal(`exports ${Class.name}, but only a state machine on bytes can run on a thread`);
    const machine = new Class({ directory });
    if (machine.needCallBeforePropose)
      throw refusal(`exports ${Class.name}, but beforePropose cannot be called on a thread`);
    // A class without an id that other exported classes extend is their abstract base.
    const isBase = classes.some((other) => other.prototype instanceof Class);
    return isBase && (machine.smId as number | undefined) === undefined ? [] : [machine];
  };
  return (directory) => {
    const machines = classes.flatMap((Class) => make(Class, directory));
    if (machines.length === 0) throw refusal('must export a subclass of StateMachine');
    return new SMFac(0, machines).users();
  };
};
