/** The systemd unit, with its paths moved into a folder of the test. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { codeBlocks, root } from '../install/project.ts';
import { needs } from '../support/needs.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-unit-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const unit = readFileSync(join(root, 'deploy/systemd/gaios.service'), 'utf8').replaceAll(
  /\/(opt|etc)\/gaios/g,
  folder,
);
mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
writeFileSync(join(folder, 'node_modules/.bin/gaios'), `#!/bin/sh\nexec '${GAIOS.join("' '")}' "$@"\n`, {
  mode: 0o755,
});

needs('systemd-analyze')('systemd-analyze verify has no complaint', () => {
  const path = join(folder, 'gaios.service');
  writeFileSync(path, unit);
  const { status, stderr } = spawnSync('systemd-analyze', ['verify', path], { encoding: 'utf8' });
  // A wrong line is only a warning. Other lines are about the units of this machine.
  expect(stderr.split('\n').filter((line) => line.includes('gaios'))).toEqual([]);
  expect(status).toBe(0);
});

test('its command accepts the file of the manual, and a wrong file is not restarted', async () => {
  const module = join(root, 'test/harness/modules/counter.mjs');
  const command = /^ExecStart=(.*)$/m.exec(unit)![1].replace('$MODULE', module).split(' ');
  const config = codeBlocks('docs/kubernetes.md', 'yaml').at(-1)!;
  writeFileSync(join(folder, 'gaios.yaml'), config);
  writeFileSync(join(folder, 'secret'), 'a secret of more than sixteen bytes\n');
  const checked = new ServerProcess([...command, '--check'], { GAIOS_NODE_ID: '2' });
  expect(await checked.ended).toBe(0);
  // With ProtectSystem=strict, the server can write only these.
  const [data, backups] = /^StateDirectory=(.*)$/m.exec(unit)![1].split(' ');
  expect(checked.out).toContain(`dataDir: /var/lib/${data}\n`);
  expect(checked.out).toContain(`backups: /var/lib/${backups}\n`);

  writeFileSync(join(folder, 'gaios.yaml'), 'nodeID: 1');
  expect(unit).toContain(
    `\nRestartPreventExitStatus=${await new ServerProcess([...command, '--check']).ended}\n`,
  );
});

test('a reader that the kernel kills does not take the node along', () => {
  expect(unit).toContain('\nOOMPolicy=continue\n');
});
