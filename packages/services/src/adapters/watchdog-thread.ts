/**
 * The thread of the watchdog, and the memory that it shares with the node's thread. The node writes there which handler
 * is running. If the thread finds the same run twice, it notes that in a file, which outlasts the process.
 */

/** The lowest two bits of the word `STATE`. The others count the runs. */
export const IDLE = 0;
export const RUNNING = 1;
/** The thread is writing the note, or ending the process. The handler must not end meanwhile. */
export const NOTING = 2;
export const NOTED = 3;

/** The 32-bit words at the start of the shared memory. The thread sleeps on the second, which never changes. */
export const STATE = 0;
const SLEEP = 1;
/** The event loop counts its turns here. 0: it is not watched. */
export const BEAT = 2;

export const HANDLER_KINDS = ['command', 'internal command', 'timer', 'continuation'] as const;
export const KINDS = [...HANDLER_KINDS, 'view', 'schema', 'migration', 'feed', 'hook', 'performer'] as const;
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
  readonly limits: { readonly handlerMs: number; readonly migrationMs: number; readonly trialMs: number };
}

const POLL_MS = 50;
const PROGRESS_POLLS = 200;
/** Code that the node has not announced may be a long step of Gaios itself, so it gets this many times a handler's limit. */
const BLOCKED_LIMITS = 30;

/**
 * It is text, so that it needs no file and survives any bundler. It counts polls and not the time, so a pause of the whole
 * process does not end it. Process 1 of a container ignores its own SIGKILL, and a thread may not call `process.abort`, so
 * there it lets a check of V8 fail.
 *
 * The inspector answers only while JavaScript runs. So a long call of SQLite or of the system has no stack, and ends nothing.
 */
export const PROGRAM = `
const fs = require('node:fs');
const { words, numbers, nonce, name, fd, origin, limits } = require('node:worker_threads').workerData;
const current = () => {
  const [groupIdx, smId, instanceId, batchIndex, handler, kind, isFirstRun, length, isLimited] = numbers;
  return {
    groupIdx, smId, instanceId, batchIndex, handler,
    kind: ${JSON.stringify(KINDS)}[kind],
    name: String.fromCharCode(...name.subarray(0, length)),
    isFirstRun: isFirstRun === 1,
    isLimited: isLimited === 1,
    nonce: Buffer.from(nonce).toString('hex'),
  };
};
const tried = (body) => { try { body(); } catch {} };
const note = (more) => fs.writeSync(fd, JSON.stringify({ ...current(), ...origin, ...more }).padEnd(2048), 0);
const log = (level, msg, facts) =>
  tried(() => fs.writeSync(2, JSON.stringify({ time: new Date().toISOString(), level, msg, ...facts }) + '\\n'));
const logRun = (level, msg, more) => {
  const { groupIdx, smId, kind, name } = current();
  log(level, msg, { groupIdx, smId, kind, name, ...more });
};
const die = () => {
  process.kill(process.pid, 'SIGKILL');
  require('node:v8').setFlagsFromString('--expose-trigger-failure');
  require('node:vm').runInNewContext('triggerCheckFalse()');
};
const end = (limitMs) => {
  tried(() => { note({ limitMs }); fs.fsyncSync(fd); });
  logRun('error', 'a handler has not finished within its limit, so the process ends', { limitMs });
  die();
};
const watchRun = (state, polls) => {
  const run = state & ~3;
  const isMigration = numbers[5] === ${KINDS.indexOf('migration')};
  const limitMs = !isMigration ? limits.handlerMs : current().name === 'trial' ? limits.trialMs : limits.migrationMs;
  const isOver = polls * ${POLL_MS} >= limitMs;
  if (isMigration && polls % ${PROGRESS_POLLS} === 0 && limits.trialMs < Infinity)
    logRun('info', 'a migration is still running', { durationMs: polls * ${POLL_MS} });
  if ((polls > 1 && !isOver) || Atomics.compareExchange(words, ${STATE}, state, run | ${NOTING}) !== state) return;
  try {
    if (isOver) end(limitMs);
    else tried(note);
  } finally {
    Atomics.store(words, ${STATE}, run | ${NOTED});
    Atomics.notify(words, ${STATE});
  }
};
const stackOfNode = async () => {
  const session = new (require('node:inspector').Session)();
  const urls = new Map();
  let timer;
  session.connectToMainThread();
  const frames = await new Promise((resolve) => {
    timer = setTimeout(resolve, 3000);
    session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
    session.on('Debugger.paused', ({ params }) => resolve(params.callFrames));
    session.post('Debugger.enable', (error) => error || session.post('Debugger.pause'));
  });
  clearTimeout(timer);
  session.disconnect();
  return frames?.slice(0, 10).map(({ functionName, location: { scriptId, lineNumber } }) =>
    (functionName + ' ' + urls.get(scriptId) + ':' + (lineNumber + 1)).trim());
};
const progress = () => Atomics.load(words, ${STATE}) + '/' + Atomics.load(words, ${BEAT});
let blocked = {};
const watchLoop = async () => {
  if (blocked.at !== progress()) blocked = { at: progress(), polls: 0, stacks: 0 };
  if (++blocked.polls % Math.max(4, Math.ceil(limits.handlerMs / ${POLL_MS})) !== 0) return;
  const stack = await stackOfNode().catch(() => {});
  if (stack === undefined || blocked.at !== progress()) return;
  const facts = { durationMs: blocked.polls * ${POLL_MS}, stack };
  if (++blocked.stacks === 1) log('error', 'the event loop is blocked', facts);
  if (blocked.stacks < ${BLOCKED_LIMITS}) return;
  log('error', 'the event loop is still blocked, so the process ends', facts);
  die();
};
(async () => {
  for (let run = -1, polls = 0; Atomics.wait(words, ${SLEEP}, 0, ${POLL_MS}) === 'timed-out'; ) {
    const state = Atomics.load(words, ${STATE});
    polls = (state & ~3) === run && (state & 3) !== ${IDLE} ? polls + 1 : 0;
    run = state & ~3;
    if (polls > 0) watchRun(state, polls);
    else if (Atomics.load(words, ${BEAT}) !== 0) await watchLoop();
  }
})();
`;
