/** Checks that all replicas give an operation on bytes the same result, also those that replay it much later. */

import type { StateMachine } from '@gaios/sm-base';
import type { Platform } from '../platform/platform.ts';

/** Returns the function that watches a machine. Each value must be unique, and each result a number or a text. */
export const agreement = ({ site }: Platform): ((machine: StateMachine) => StateMachine) => {
  const results = new Map<string, unknown>();
  return (machine) => {
    const execute = machine.execute.bind(machine);
    machine.execute = (value, context) => {
      const [text, result] = [Buffer.from(value).toString(), execute(value, context)];
      const first = results.get(text) ?? result;
      results.set(text, first);
      if (result !== first) site.fail('result', `${text} gives ${JSON.stringify([first, result])}`);
      return result;
    };
    return machine;
  };
};
