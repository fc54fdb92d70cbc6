/**
 * The recipes' machines under their names of 0.2.0. `new QueueMachine()` makes the newest version. A subclass stays a
 * subclass of version 1: its code relies on that state and those rules, and its log must replay as it was written.
 */

import { LockMachine as StrictLockMachine } from '../lock-machine.ts';
import { MapMachine as StrictMapMachine } from '../map-machine.ts';
import { QueueMachine as StrictQueueMachine } from '../queue-machine.ts';
import { LockMachine as LockMachineV1 } from './lock-machine.ts';
import { MapMachine as MapMachineV1 } from './map-machine.ts';
import { QueueMachine as QueueMachineV1 } from './queue-machine.ts';

const inherits = (Class: object, value: unknown): boolean =>
  Function.prototype[Symbol.hasInstance].call(Class, value);

/** The machine for `Locks` and `Election`. To add members to it, extend `StrictLockMachine`. */
export class LockMachine extends LockMachineV1 {
  static override [Symbol.hasInstance](value: unknown): boolean {
    return inherits(this, value) || (this === LockMachine && value instanceof StrictLockMachine);
  }

  constructor() {
    super();
    return new.target === LockMachine ? (new StrictLockMachine() as never) : this;
  }
}

/** The machine for `Queue`. To add members to it, extend `StrictQueueMachine`. */
export class QueueMachine extends QueueMachineV1 {
  static override [Symbol.hasInstance](value: unknown): boolean {
    return inherits(this, value) || (this === QueueMachine && value instanceof StrictQueueMachine);
  }

  constructor() {
    super();
    return new.target === QueueMachine ? (new StrictQueueMachine() as never) : this;
  }
}

/** The machine for `ReplicatedMap`. To add members to it, extend `StrictMapMachine`. */
export class MapMachine extends MapMachineV1 {
  static override [Symbol.hasInstance](value: unknown): boolean {
    return inherits(this, value) || (this === MapMachine && value instanceof StrictMapMachine);
  }

  constructor() {
    super();
    return new.target === MapMachine ? (new StrictMapMachine() as never) : this;
  }
}
