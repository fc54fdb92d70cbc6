/** A table of people, in memory and on SQLite: the large state, argument or result of several rows. */

import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { StrictMachine, type Node, type StateMachine } from 'gaios';
import { join } from 'node:path';
import * as z from 'zod';
import { syncedDatabase } from '../bare.ts';
import { listOf, type Scene } from '../scene.ts';

export const peopleSchema = z.array(z.object({ name: z.string(), born: z.string(), cents: z.int() }));
export type Person = z.infer<typeof peopleSchema>[number];

const PEOPLE_TABLE =
  'CREATE TABLE people (id INTEGER PRIMARY KEY, name TEXT, born TEXT, cents INTEGER) STRICT';
const INSERT_PERSON = 'INSERT INTO people (name, born, cents) VALUES (?, ?, ?)';
export const FIRST_PEOPLE = 'SELECT name, born, cents FROM people LIMIT ?';

export const peopleOf = (scene: Scene, count = scene.size): Person[] =>
  listOf(count, () => ({
    name: scene.text(8),
    born: `${1950 + scene.below(70)}-0${1 + scene.below(9)}-${10 + scene.below(19)}`,
    cents: scene.below(10_000),
  }));

export class MemoryPeople extends StrictMachine {
  static readonly smId = 1;
  state = { people: new Map<number, Person>() };

  add = this.command(peopleSchema, (people) => {
    for (const person of people) this.state.people.set(this.state.people.size, person);
    return people.length;
  });
  count = this.view(() => this.state.people.size);
}

export class SqlitePeople extends StrictSqliteMachine {
  static readonly smId = 1;
  migrations = [PEOPLE_TABLE];

  add = this.command(peopleSchema, (people) => {
    for (const { name, born, cents } of people) this.database.run(INSERT_PERSON, name, born, cents);
    return people.length;
  });
  count = this.view(() => this.database.value<number>('SELECT count(*) FROM people'));
  erase = this.command(
    z.string(),
    (name) => this.database.run('DELETE FROM people WHERE name = ?', name).changes,
  );
  first = this.view(z.int(), (count) => this.database.all(FIRST_PEOPLE, count));
  firstInReader = this.view(z.int(), (count) => this.database.all(FIRST_PEOPLE, count), { reader: true });
}

export const peopleIn = {
  memory: () => ({ stateMachines: () => [new MemoryPeople()] }),
  sqlite: (dataDir) => ({
    stateMachines: () => [new SqlitePeople({ directory: join(dataDir, 'machines') })],
  }),
} satisfies Record<string, (dataDir: string) => { stateMachines: () => StateMachine[] }>;

export const addPeople = async (node: Node, people: readonly Person[]): Promise<void> => {
  for (let at = 0; at < people.length; at += 2_000)
    await node.machine<MemoryPeople>(1).add(people.slice(at, at + 2_000));
};

/** The same table without Gaios. */
export const barePeople = (
  scene: Scene,
): ReturnType<typeof syncedDatabase> & { add: (people: Person[]) => void } => {
  const { database, commit } = syncedDatabase(scene, PEOPLE_TABLE);
  const insert = database.prepare(INSERT_PERSON);
  const add = (people: Person[]): void =>
    people.forEach(({ name, born, cents }) => insert.run(name, born, cents));
  return { database, commit, add };
};
