/**
 * Node preloads this file into each process that the meter measures. It answers each byte on its socket with a line of
 * JSON: what the process has used so far. The folder of the socket is the query of this file's URL.
 */

import { createServer } from 'node:net';
import { join } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import type { Cost } from './verdict.ts';

const used = (): Cost => {
  const { user, system } = process.cpuUsage();
  // Older versions of Node do not count the bytes.
  const { total_allocated_bytes: bytes = 0 } = getHeapStatistics() as { total_allocated_bytes?: number };
  return { us: user + system, bytes };
};

if (isMainThread)
  createServer((socket) => socket.on('data', () => socket.write(`${JSON.stringify(used())}\n`)).unref())
    .listen(join(new URL(import.meta.url).searchParams.get('folder')!, String(process.pid)))
    .unref();
