/** A strict machine survives a handler that fails. That is a bug all the same, unless the user expects it. */

import { listDeadLetters, type MachineReplica, type Observer } from '@gaios/machine';
import { GaiosError } from '@gaios/sm-base';
import type { Watcher } from '@gaios/testkit-base/internal';
import { SimViolation } from '@gaios/testkit-base/util/internal';
import type { Node } from 'gaios';
import type { ClassVersions } from './versions.ts';

export class Failures {
  readonly #watcher: Watcher;
  readonly #mayFail: readonly string[];

  /** @throws GaiosError INVALID_ARGUMENT */
  constructor(watcher: Watcher, machines: readonly ClassVersions[], mayFail: readonly string[] = []) {
    if (!Array.isArray(mayFail)) throw invalid('`mayFail` must be an array of the names of members');
    for (const name of mayFail) {
      if (machines.some((machine) => machine.has(name))) continue;
      throw invalid(
        `\`mayFail\` names ${String(name)}, which is not a command, timer or effect of \`machines\``,
      );
    }
    this.#watcher = watcher;
    this.#mayFail = mayFail;
  }

  started(node: Node): void {
    node.on('handlerFailed', ({ name, reason, error, isMistake }) =>
      isMistake ? this.#mistaken(reason) : this.#failed(name, reason, error),
    );
  }

  /** For the last replay. A node does not report a failure that is in its log when it starts. */
  get observer(): Observer {
    return {
      isChecking: true,
      failed: ({ name, message, cause }) => this.#failed(name, message, cause),
      mistaken: ({ message }) => this.#mistaken(message),
    };
  }

  /** Call it after an upgrade, which makes dead letters without running a handler. */
  upgraded(replica: MachineReplica, groupIdx: number): void {
    const letters = replica.read(groupIdx, (store) => listDeadLetters(store, Infinity));
    const letter = letters.find(({ name }) => !this.#mayFail.includes(name));
    if (letter === undefined) return;
    const { kind, name } = letter;
    const what = `version ${replica.version(groupIdx)} of ${replica.name} does not have the ${kind} ${name}`;
    const text = `${what}, so one that was pending has become a dead letter. ${adviceOn(name)}`;
    this.#watcher.fail(new SimViolation('dead letter', text));
  }

  #mistaken(message: string): void {
    this.#watcher.fail(new SimViolation('mistake', message));
  }

  #failed(name: string, message: string, cause: unknown): void {
    if (this.#mayFail.includes(name)) return;
    const stack = (cause as Partial<Error> | null | undefined)?.stack;
    const lines = [message, ...(typeof stack === 'string' ? [stack] : []), adviceOn(name)];
    this.#watcher.fail(new SimViolation('handler', lines.join('\n')));
  }
}

const adviceOn = (name: string): string => `If you expect this, pass \`mayFail: ['${name}']\`.`;

const invalid = (detail: string): GaiosError => new GaiosError('INVALID_ARGUMENT', detail);
