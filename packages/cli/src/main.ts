#!/usr/bin/env node
/** Entry point of the `gaios` command. */

import { enableTypeScript, exitCodes, loadCommands, processIo, run } from '@gaios/cli-base/internal';
import { unquotedVariables } from '@gaios/sm-base/internal';
import { enableCompileCache } from './compile-cache.ts';
import { plugIn } from './typed-link.ts';

// First, because process 1 of a container does not get a signal for which it has no handler.
const io = processIo();
// In the process itself, since the AWS SDK reads its variables there.
Object.assign(process.env, unquotedVariables(process.env));

enableCompileCache(process.env);
plugIn();

const argv = process.argv.slice(2);
// The hooks for the user's modules would slow down the loading of Gaios itself.
await loadCommands(argv);
await enableTypeScript(argv);
// A server that is told to stop has not failed.
const stoppedCode = argv[0] === 'serve' ? exitCodes.ok : exitCodes.interrupted;
process.exitCode = io.signal.aborted ? stoppedCode : await run(argv, io);

/** How long the process may take to end by itself. */
const LINGER_MS = 1_000;
/** How long a server that has stopped waits for the reader of its output. */
const OUTPUT_MS = 3_000;

const isActive = (request: string): boolean => process.getActiveResourcesInfo().includes(request);

/** Whether libuv's pool may be writing a line of the server's log. */
const isLogging = (): boolean => io.isServer() && isActive('FSReqCallback');

/**
 * `process.exit` waits for libuv's pool: for a DNS lookup, which may take half a minute, and for a write that nobody reads.
 * Only a signal ends the process meanwhile. So a process that has stopped for a signal raises that signal again.
 */
const exit = (): void => {
  if (io.signal.aborted && (isActive('GetAddrInfoReqWrap') || isLogging())) {
    const name = io.signal.reason as NodeJS.Signals;
    process.removeAllListeners(name).kill(process.pid, name);
  }
  process.exit();
};

// A user's module may have left a timer or a socket behind. What was written must still reach a slow reader.
setTimeout(() => {
  if (!isLogging()) process.stdout.write('', () => process.stderr.write('', exit));
}, LINGER_MS).unref();
// A supervisor must see a server end, even if nobody reads its output.
if (io.isServer()) setTimeout(exit, OUTPUT_MS).unref();
