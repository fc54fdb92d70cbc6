/** Plays an application that keeps all threads of libuv's pool busy. */

import { execFileSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';

/** Each thread waits for a writer of a named pipe in the folder. Returns the function that frees the threads. */
export function fillPool(folder: string): () => Promise<void> {
  const path = join(folder, 'pipe');
  execFileSync('mkfifo', [path]);
  const threads = Number(process.env['UV_THREADPOOL_SIZE']) || 4;
  const readers = Array.from({ length: threads }, () => open(path, 'r'));
  return async () => {
    const writer = openSync(path, 'r+');
    for (const reader of await Promise.all(readers)) await reader.close();
    closeSync(writer);
  };
}
