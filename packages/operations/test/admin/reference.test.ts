import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { routes } from '../../src/admin/routes.ts';

test('the reference lists every route, with its method and the fields of its body', () => {
  const page = readFileSync(new URL('../../../../docs/reference/admin.md', import.meta.url), 'utf8');
  const listed = [...page.matchAll(/^\| `(GET|POST) .*/gm)].flatMap(([line, method]) => {
    const body =
      method === 'POST' ? ` ${/`\{ ?(.*?) ?\}`/.exec(line)?.[1].split(', ').toSorted().join()}` : '';
    return [...line.matchAll(/`(?:GET |POST )?(\/[-/a-z]+)/g)].map(([, path]) => `${method} ${path}${body}`);
  });
  const served = [...routes].map(([path, row]) =>
    'post' in row ? `POST ${path} ${row.fields.toSorted().join()}` : `GET ${path}`,
  );
  expect(listed.toSorted()).toEqual([...served, 'GET /challenge', 'GET /console'].toSorted());
});

test("only these routes show users' values", () => {
  expect(
    [...routes].flatMap(([path, row]) => ('get' in row && row.hasValues ? path : [])).toSorted(),
  ).toEqual([
    '/machine/dead-letters/values',
    '/machine/failures',
    '/machine/given-up',
    '/machine/messages/values',
    '/machine/sql',
    '/machine/state',
    '/top/values',
  ]);
});
