import { jest } from '@jest/globals';
import Database from 'better-sqlite3';

/** The SQL of each statement that `body` runs. */
export const statementsOf = (body) => {
  const memory = new Database(':memory:');
  const prototype = Object.getPrototypeOf(memory.prepare('SELECT 1'));
  memory.close();
  const spies = ['run', 'get', 'all'].map((name) => jest.spyOn(prototype, name));
  body();
  const statements = spies.flatMap((spy) => spy.mock.contexts.map(({ source }) => source));
  jest.restoreAllMocks();
  return statements;
};
