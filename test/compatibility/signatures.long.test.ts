/** Code that was written for 0.6.0 still compiles. It uses the exports whose types have changed since. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { run, thisCheckout } from './processes.ts';

const entry = (name) => join(thisCheckout, 'packages', name, 'dist/index.js');

const PROGRAM = `
import type { Replica, ReplicaInputs } from '${entry('core')}';
import type { BackupOptions, RequestId, S3Options, UnwrappedValue } from '${entry('node')}';
import type { HandshakeOptions, HandshakeStep, Hello } from '${entry('transport-ws')}';

export const flush = (replica: Replica): void => replica.flush();
export const inputs: Pick<ReplicaInputs, 'flush'> = { flush: async () => {} };

export const keys = (s3: S3Options): string[] => [s3.accessKeyId, s3.secretAccessKey];
export const backup = (s3: S3Options): BackupOptions => ({ to: 's3://bucket/one.tar', s3 });

export const read = ({ requestId }: UnwrappedValue): RequestId | undefined => requestId;
export const write = (value: UnwrappedValue, requestId: RequestId): UnwrappedValue => ({ ...value, requestId });

export const introduction = (options: HandshakeOptions): Hello['introduction'] => options.introduce?.(2);
export const outcome = (step: HandshakeStep): unknown =>
  step.kind === 'send' ? step.message : step.kind === 'refuse' ? step.refusal : step.result;
`;

test('the signatures of 0.6.0 still fit', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-signatures-'));
  writeFileSync(join(folder, 'program.mts'), PROGRAM);
  const flags = '--ignoreConfig --noEmit --strict --skipLibCheck --module nodenext --types node'.split(' ');
  const tsc = ['node_modules/typescript/bin/tsc', ...flags, '--typeRoots', 'node_modules/@types'];
  const { stdout } = await run(process.execPath, [...tsc, join(folder, 'program.mts')], { cwd: thisCheckout })
    .catch((error) => ({ stdout: `${error.message}${error.stdout}` }))
    .finally(() => rmSync(folder, { recursive: true }));
  expect(stdout).toBe('');
}, 120_000);
