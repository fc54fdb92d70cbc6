/** This file imports no typed code at its top, because a process cannot unload it. */

import { expect, jest, test } from '@jest/globals';
import { typedCode } from '@gaios/sm-base/internal';
import { loadPlugin } from '../../../node/src/start/load-plugin.ts';

test('a node loads the plug-in for a typed class from another copy of Gaios', async () => {
  expect(await loadPlugin({})).toBeUndefined();
  await jest.isolateModulesAsync(async () => {
    await import('@gaios/machine');
    expect((await import('@gaios/sm-base/internal')).typedCode).not.toBe(typedCode);
  });
  expect(await loadPlugin({})).toBe((await import('../src/plugin.ts')).plugin);
});
