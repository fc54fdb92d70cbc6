import { GaiosError, type GaiosErrorOptions } from '../errors.ts';

/**
 * Ends the attempt of a command whose signal has aborted while a node had the command. That node is told, and its answer
 * says what has become of the command. The answer never comes if the node has fallen silent.
 */
export class Withdrawn extends GaiosError {
  readonly answer: Promise<unknown>;

  constructor(answer: Promise<unknown>, options: Omit<GaiosErrorOptions, 'outcome'>) {
    super('ABORTED', undefined, { outcome: 'unknown', ...options });
    this.answer = answer;
    // Only a handle awaits the answer.
    answer.catch(() => {});
  }
}
