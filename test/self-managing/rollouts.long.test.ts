/** A cluster that manages itself, on a platform without persistent disks (`platform.mjs`). */

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect } from '@jest/globals';
import { needs } from '../support/needs.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-rollouts-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const LIMIT_MS = 800_000;
/** The replicas end with the first process of their pid namespace. */
const UNSHARE = ['--map-root-user', '--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

const play = () =>
  new Promise((resolve) => {
    const program = fileURLToPath(new URL('rollouts.mjs', import.meta.url));
    const child = execFile('unshare', [...UNSHARE, process.execPath, program, scratch], (error, stdout) => {
      clearTimeout(timer);
      resolve({ error, stdout });
    });
    const timer = setTimeout(() => child.stdin.end(), LIMIT_MS);
  });

needs('ip', 'namespaces')(
  'every node is replaced five times under load, on empty folders, and no client notices',
  async () => {
    const { error, stdout } = await play();
    const log = readFileSync(join(scratch, 'log'), 'utf8').split('\n');
    const story = log.filter((line) => !/ (learned|link \w+|group changed|membership .*?) \{/.test(line));
    if (error !== null) throw new Error(`${error.message}\n${story.slice(-200).join('\n')}`);
    const { clients, replicas } = JSON.parse(stdout);

    for (const { counts, total, isLockHeld } of clients) {
      expect(isLockHeld).toBe(true);
      expect(total).toBeGreaterThan(100);
      expect(counts).toEqual(Array.from({ length: total }, (_, at) => at + 1));
    }
    expect(replicas.map(({ clientUrl }) => clientUrl)).toEqual(replicas.map(({ ip }) => `ws://${ip}:7300`));
    expect(replicas.map(({ ended }) => ended).join(' ')).toBe(
      '0 0 0 SIGTERM SIGTERM SIGTERM SIGKILL SIGKILL SIGKILL 0 SIGKILL 0 SIGKILL SIGKILL SIGKILL SIGTERM SIGTERM SIGTERM',
    );
    expect(log.filter((line) => line.includes('this node bootstraps the cluster'))).toHaveLength(1);
  },
  LIMIT_MS + 30_000,
);
