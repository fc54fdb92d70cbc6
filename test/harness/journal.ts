import { StrictMachine, reject, unchecked } from 'gaios';

/** Keeps what it is told in order, so that a command that ran twice, never or too early shows. */
export class Journal extends StrictMachine<{ event: unknown }> {
  static readonly smId = 1;
  state = { entries: [] as unknown[] };

  append = this.command(unchecked<unknown>(), (entry) => {
    this.emit(entry);
    return this.state.entries.push(entry);
  });
  refuse = this.command(() => reject('NEVER', { why: 'a test' }));
  echo = this.command(unchecked<unknown>(), (value) => value);
  entries = this.view(() => this.state.entries);
  mirror = this.view(unchecked<unknown>(), (value) => value);
  zeros = this.view(unchecked<number>(), (length) => new Uint8Array(length));
}

export const stateMachines = () => [new Journal()];
export const TOKEN = 'a-token-of-enough-bytes';
export const upTo = (count: number) => Array.from({ length: count }, (_, index) => index);
