/** A `KeyedStateMachine` that was written against 0.13.0; `classes.mjs` runs it. */
import { KeyedStateMachine } from 'gaios/engine';

export class Boards extends KeyedStateMachine {
  static groups = 2;
  smId = 1;

  initial() {
    return { notes: new Map() };
  }

  apply(board, { type, name, note }, { deleteKey }) {
    return type === 'delete' ? deleteKey() : board.notes.set(name, note).size;
  }

  answer({ notes }) {
    return [...notes].map(([name, note]) => `${name}: ${note instanceof Date ? note.toISOString() : note}`);
  }
}
