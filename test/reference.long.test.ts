/** `pnpm reference` fails if the sources leave something unexplained. Needs a build. */

import { beforeAll, expect, test } from '@jest/globals';
import { run, thisCheckout } from './compatibility/processes.ts';

/** One process for all cases, since the compiler takes long to load. Each case hides something from the generator. */
const script = `
  import { API_PAGES, LEFT_OUT } from './scripts/reference/api-contents.mjs';
  import { apiPages } from './scripts/reference/api.mjs';
  import { Declarations } from './scripts/reference/declarations.mjs';

  const declarations = new Declarations();
  const complaintsOf = (write) => {
    const all = [];
    write((complaint) => all.push(complaint));
    return all;
  };
  const api = () => complaintsOf((complain) => apiPages(declarations, complain));
  const sound = api();
  LEFT_OUT.gaios = LEFT_OUT.gaios.filter((name) => name !== 'AnyMachine');
  for (const section of API_PAGES.flatMap(({ sections }) => sections))
    section.nodeMembers &&= section.nodeMembers.filter((name) => name !== 'backup');
  const unplaced = api();

  console.log(JSON.stringify({ sound, unplaced }));`;

let complaints;
beforeAll(async () => {
  const { stdout } = await run(process.execPath, ['--input-type=module', '--eval', script], {
    cwd: thisCheckout,
  });
  complaints = JSON.parse(stdout);
}, 120_000);

test('an export, and a member of Node, must have a place', () => {
  expect(complaints.sound).toEqual([]);
  expect(complaints.unplaced).toEqual([
    expect.stringContaining('gaios exports AnyMachine,'),
    expect.stringContaining('Node has backup,'),
  ]);
});
