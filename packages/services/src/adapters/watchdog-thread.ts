/**
 * The thread of the watchdog, and the memory that it shares with the node's thread. The node writes there which handler
 * is running. If the thread finds the same run twice, it notes that in a file, which outlasts the process.
 */

import type { Debugger } from 'node:inspector';
import type { Hang } from '../api/watchdog.ts';

/** The lowest two bits of the word `STATE`. The others count the runs. */
export const IDLE = 0;
export const RUNNING = 1;
/** The thread is writing the note, or ending the process. The handler must not end meanwhile. */
export const NOTING = 2;
export const NOTED = 3;

/** The 32-bit words at the start of the shared memory. */
export const STATE = 0;
/** The thread sleeps on this word. 1: it has stopped polling, and must be woken when `STATE` or `BEAT` changes. */
export const SLEEP = 1;
/** The event loop counts its turns here. 0: it is not watched. */
export const BEAT = 2;

export const HANDLER_KINDS = ['command', 'internal command', 'timer', 'continuation'] as const;
export const KINDS = [
  ...HANDLER_KINDS,
  'view',
  'schema',
  'migration',
  'feed',
  'key function',
  'callback',
] as const;
export const NAME_LENGTH_MAX = 200;
export const SHARED_BYTES = 512;

export interface Shared {
  readonly words: Int32Array;
  /** groupIdx, smId, instanceId, batchIndex, handler, the index of the kind, isFirstRun, the length of the name, isLimited. */
  readonly numbers: Float64Array;
  readonly nonce: Uint8Array;
  readonly name: Uint16Array;
}

export const sharedIn = (buffer: SharedArrayBuffer): Shared => ({
  words: new Int32Array(buffer, 0, 3),
  numbers: new Float64Array(buffer, 16, 9),
  nonce: new Uint8Array(buffer, 88, 16),
  name: new Uint16Array(buffer, 104, NAME_LENGTH_MAX),
});

export interface ThreadData extends Shared {
  readonly fd: number;
  /** What each note says besides the run. */
  readonly origin: object;
  readonly whoseKey: string;
  readonly limits: { readonly handlerMs: number; readonly migrationMs: number; readonly trialMs: number };
}

const CONSTANTS = { IDLE, NOTING, NOTED, STATE, SLEEP, BEAT, KINDS };

/**
 * The thread gets the text of this function, so that a bundle needs no further file. So the function may use only its
 * argument and globals. Its helpers are methods, since a bundler that keeps names wraps other named functions in a call.
 */
// oxlint-disable-next-line no-shadow
const watch = async ({ IDLE, NOTING, NOTED, STATE, SLEEP, BEAT, KINDS }: typeof CONSTANTS): Promise<void> => {
  const POLL_MS = 50;
  const LONG_POLLS = 20;
  const PROGRESS_POLLS = 200;
  /** The polling stops after so many polls without a run. A busy node thus never has to wake the thread. */
  const QUIET_POLLS = 20;
  const DEBUGGER_WAIT_MS = 1000;
  const STACK_WAIT_MS = 3000;
  const LOG_WAIT_MS = 1000;
  /** Code that the node has not announced may be a long step of Gaios itself, so it gets this many times a handler's limit. */
  const BLOCKED_LIMITS = 30;

  const fs = process.getBuiltinModule('node:fs');
  const { crc32 } = process.getBuiltinModule('node:zlib');
  const { workerData } = process.getBuiltinModule('node:worker_threads');
  const { words, numbers, nonce, name, fd, origin, limits, whoseKey } = workerData as ThreadData;
  const limitPolls = Math.max(4, Math.ceil(limits.handlerMs / POLL_MS));
  let blocked = { at: '', by: '', polls: 0, stacks: 0 };
  let logged = Promise.resolve();

  const thread = {
    running() {
      const [groupIdx, smId, , , , kind = 0, , length] = numbers;
      return { groupIdx, smId, kind: KINDS[kind], name: String.fromCharCode(...name.subarray(0, length)) };
    },

    details(): object {
      const [, , instanceId, batchIndex, handler, , isFirstRun, , isLimited] = numbers;
      const flags = { isFirstRun: isFirstRun === 1, isLimited: isLimited === 1 };
      return { instanceId, batchIndex, handler, ...flags, nonce: Buffer.from(nonce).toString('hex') };
    },

    tried(body: () => void): void {
      try {
        body();
      } catch {
        // A full disk must not end the thread.
      }
    },

    /** A write may take only a part. */
    writeAll(text: string): void {
      const bytes = Buffer.from(text);
      for (let done = 0, count = 1; done < bytes.length && count > 0; done += count)
        count = fs.writeSync(fd, bytes, done, bytes.length - done, done);
    },

    note(facts: object): void {
      const note = { ...facts, ...origin };
      const checked = JSON.stringify({ ...note, crc32: crc32(JSON.stringify(note)) });
      thread.tried(() => thread.writeAll(checked.padEnd(2048)));
    },

    /** The write blocks if nobody reads the output, so libuv's pool does it, for one line at a time. */
    async log(level: 'info' | 'error', msg: string, facts: object): Promise<void> {
      const line = `${JSON.stringify({ time: new Date(), level, msg, ...facts })}\n`;
      logged = logged.then(() => new Promise((resolve) => fs.write(2, line, () => resolve())));
      await Promise.race([logged, new Promise((resolve) => void setTimeout(resolve, LOG_WAIT_MS))]);
    },

    /** Process 1 of a container ignores its own SIGKILL, and a thread may not abort, so there a check of V8 fails. */
    async end(why: string, facts: object): Promise<void> {
      thread.tried(() => fs.fsyncSync(fd));
      await thread.log('error', `${why}, so the process ends`, facts);
      process.kill(process.pid, 'SIGKILL');
      process.getBuiltinModule('node:v8').setFlagsFromString('--expose-trigger-failure');
      process.getBuiltinModule('node:vm').runInNewContext('triggerCheckFalse()');
    },

    /** A signal can open the debugger's port while the node is blocked. Only the node's thread knows of that. */
    async isDebugged(): Promise<boolean> {
      const session = new (process.getBuiltinModule('node:inspector').Session)();
      const expression = "process.getBuiltinModule('node:inspector').url()";
      session.connectToMainThread();
      return new Promise<boolean>((resolve) => {
        setTimeout(resolve, DEBUGGER_WAIT_MS, false);
        session.post('Runtime.evaluate', { expression }, (error, answer) =>
          resolve(!error && answer.result.type === 'string'),
        );
      }).finally(() => session.disconnect());
    },

    async watchRun(state: number, polls: number): Promise<void> {
      const run = state & ~3;
      const running = thread.running();
      const isMigration = running.kind === 'migration';
      const migrationMs = running.name === 'trial' ? limits.trialMs : limits.migrationMs;
      const limitMs = isMigration ? migrationMs : limits.handlerMs;
      const isLong = polls === LONG_POLLS;
      const isOver = polls * POLL_MS >= limitMs;
      if (isMigration && polls % PROGRESS_POLLS === 0 && limits.trialMs < Infinity)
        await thread.log('info', 'a migration is still running', { ...running, durationMs: polls * POLL_MS });
      const isSpared = isOver && (await thread.isDebugged().catch(() => false));
      if (
        (polls > 1 && !isLong && !isOver) ||
        Atomics.compareExchange(words, STATE, state, run | NOTING) !== state
      )
        return;
      try {
        if (isSpared) return thread.tried(() => fs.ftruncateSync(fd));
        thread.note({
          ...running,
          ...thread.details(),
          ...(isLong && { isLong }),
          ...(isOver && { limitMs }),
        });
        if (isOver) await thread.end('a handler has not finished within its limit', { ...running, limitMs });
      } finally {
        Atomics.store(words, STATE, run | (isSpared ? IDLE : NOTED));
        Atomics.notify(words, STATE);
      }
    },

    /** The inspector answers only while JavaScript runs. So a long call of SQLite or of the system has no stack. */
    async inspectNode(): Promise<{ stack: string[]; hang: Hang | undefined } | undefined> {
      const session = new (process.getBuiltinModule('node:inspector').Session)();
      const urls = new Map<string, string>();
      const expression = `process[Symbol.for(${JSON.stringify(whoseKey)})]?.()`;
      let hang: Hang | undefined;
      let timer: NodeJS.Timeout | undefined;
      session.connectToMainThread();
      const frames = await new Promise<Debugger.CallFrame[] | void>((resolve) => {
        timer = setTimeout(resolve, STACK_WAIT_MS);
        session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
        session.on('Debugger.paused', ({ params }) =>
          session.post('Runtime.evaluate', { expression, returnByValue: true }, (error, answer) => {
            if (error === null && answer.exceptionDetails === undefined)
              hang = answer.result.value as Hang | undefined;
            resolve(params.callFrames);
          }),
        );
        session.post('Debugger.enable', (error) => error ?? session.post('Debugger.pause'));
      });
      clearTimeout(timer);
      session.disconnect();
      const stack = frames
        ?.slice(0, 10)
        .map(({ functionName, location: { scriptId, lineNumber } }) =>
          `${functionName} ${urls.get(scriptId)}:${lineNumber + 1}`.trim(),
        );
      return stack && { stack, hang };
    },

    progress(): string {
      return `${Atomics.load(words, STATE)}/${Atomics.load(words, BEAT)}`;
    },

    /** Sleeps until the next run or beat. Without either, the time counts as polls, up to half of the limit in one sleep. */
    awaitProgress(seen: string): void {
      const isWatched = Atomics.load(words, BEAT) !== 0;
      const polls = isWatched ? Math.max(1, Math.floor(limitPolls / 2) - blocked.polls) : Infinity;
      // The order matters: progress after this store wakes the thread, and earlier progress shows in the comparison.
      Atomics.store(words, SLEEP, 1);
      if (thread.progress() === seen && Atomics.wait(words, SLEEP, 1, polls * POLL_MS) === 'timed-out')
        blocked.polls += polls - 1;
      Atomics.store(words, SLEEP, 0);
    },

    async watchLoop(): Promise<void> {
      if (blocked.at !== thread.progress()) blocked = { at: thread.progress(), by: '', polls: 0, stacks: 0 };
      if (++blocked.polls % limitPolls !== 0) return;
      if (await thread.isDebugged().catch(() => false)) return;
      const found = await thread.inspectNode().catch(() => {});
      if (found === undefined || blocked.at !== thread.progress()) return;
      const { stack, hang } = found;
      const facts = { ...hang, durationMs: blocked.polls * POLL_MS, stack };
      if (++blocked.stacks === 1) await thread.log('error', 'the event loop is blocked', facts);
      // Many short callbacks can block the loop together, so a run must be found twice.
      const isSame = hang !== undefined && JSON.stringify(hang) === blocked.by;
      if (hang !== undefined) blocked.by = JSON.stringify(hang);
      if (!isSame && blocked.stacks < BLOCKED_LIMITS) return;
      const unknown = { groupIdx: 0, smId: 0, kind: 'callback', name: stack[0] };
      thread.note({ ...(isSame ? hang : unknown), limitMs: facts.durationMs });
      await thread.end('the event loop is still blocked', facts);
    },
  };

  // Count polls and not the time, so that a pause of the whole process is not taken for a hang.
  for (let run = -1, polls = 0, quietPolls = 0; ;) {
    const seen = thread.progress();
    const state = Atomics.load(words, STATE);
    quietPolls = state === (run | IDLE) ? quietPolls + 1 : 0;
    polls = (state & ~3) === run && (state & 3) !== IDLE ? polls + 1 : 0;
    run = state & ~3;
    if (polls > 0) await thread.watchRun(state, polls);
    else if (Atomics.load(words, BEAT) !== 0) await thread.watchLoop();
    if (quietPolls < QUIET_POLLS) Atomics.wait(words, SLEEP, 0, POLL_MS);
    else thread.awaitProgress(seen);
  }
};

export const PROGRAM = `(${watch.toString()})(${JSON.stringify(CONSTANTS)})`;
