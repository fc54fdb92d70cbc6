import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';

const NODE = `
import { readerStarter } from '${new URL('../../dist/adapters/reader-process.js', import.meta.url).href}';
readerStarter(['-p', 'v8.getHeapStatistics().heap_size_limit + " " + process.title'])({ ended() {} });
console.log((await import('node:v8')).getHeapStatistics().heap_size_limit);`;

test.each([
  ['--title=agent --max-old-space-size=77', []],
  ['"--max_old_space_size=77"  --max-semi-space-size=2', []],
  ['--max-old-space-size=77', ['--max-old-space-size=99']],
])('a reader has the heap limit of its node, and no other option: %s %s', (NODE_OPTIONS, flags) => {
  const args = [...flags, '--input-type=module', '-e', NODE];
  const out = execFileSync(process.execPath, args, { env: { NODE_OPTIONS }, encoding: 'utf8' });
  const [one, other] = out.match(/^\d+/gm);
  expect(one).toBe(other);
  expect(out).not.toContain(' agent');
});
