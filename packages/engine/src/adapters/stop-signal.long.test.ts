import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { expect, test } from '@jest/globals';

const BUILT = new URL('../../dist/adapters/stop-signal.js', import.meta.url).href;

/** The path of signal-exit, which is installed as an indirect dependency of Jest. */
const SIGNAL_EXIT = ['jest', '@jest/core', '@jest/transform', 'write-file-atomic', 'signal-exit'].reduce(
  (from, name) => createRequire(from).resolve(name),
  import.meta.url,
);
const HOOK = `(await import('${SIGNAL_EXIT}')).onExit(() => void say('hook'))`;

/**
 * Runs `body` in a child process, which then sends itself SIGTERM. Returns the child's output, and its signal or exit
 * code. After `done` has been called, the child exits with code 7.
 */
const run = (body) => {
  const program = `
    import { writeSync } from 'node:fs';
    import { onStopSignal } from '${BUILT}';
    const say = (word) => writeSync(1, word + ' ');
    const stop = () => process.kill(process.pid, 'SIGTERM');
    const done = () => setTimeout(() => process.exit(7), 100);
    const node = (name, ms, then = () => {}, on = onStopSignal) =>
      on(() => new Promise((resolve) => setTimeout(() => resolve(say(name), then()), ms)));
    setTimeout(() => {}, 30_000);
    ${body};
    stop();`;
  const { stdout, stderr, status, signal } = spawnSync(
    process.execPath,
    ['--input-type=module', '-e', program],
    {
      encoding: 'utf8',
    },
  );
  return `${stdout}${stderr.includes('Await node.close()') ? 'warned ' : ''}${signal ?? status}`;
};

test.each([
  ['the process ends by the signal after the hand-over', `node('a', 10)`, 'a SIGTERM'],
  ['all nodes hand over first', `node('a', 60); node('b', 10)`, 'b a SIGTERM'],
  [
    'so does the node of another copy of the package',
    `node('a', 10); node('b', 60, undefined, (await import('${BUILT}?copy')).onStopSignal)`,
    'a b SIGTERM',
  ],
  ['a closed node leaves no listener', `node('a', 10)(); say(process.listenerCount('SIGTERM'))`, '0 SIGTERM'],
  [
    "the program's listener decides",
    `process.once('SIGTERM', () => say('own')); node('a', 10, done)`,
    'own a 7',
  ],
  ['an exit during the hand-over is warned of', `node('a', 20_000); process.on('SIGTERM', done)`, 'warned 7'],
  ['a later one, too', `node('a', 10, done); process.on('SIGTERM', () => say('own'))`, 'own a 7'],
  [
    'an exit at a further signal is not warned of if the hand-over is over',
    `node('a', 10, () => setTimeout(() => (process.on('SIGTERM', () => process.exit(7)), stop()))); process.once('SIGTERM', () => {})`,
    'a 7',
  ],
  ['an exit hook waits for the hand-over', `node('a', 50); ${HOOK}`, 'a hook SIGTERM'],
  [
    'also beside a listener that is called once',
    `node('a', 50, done); process.once('SIGTERM', () => {}); ${HOOK}`,
    'a hook 7',
  ],
  [
    'a signal that is raised again waits for the hand-over',
    `process.once('SIGTERM', stop); node('a', 200)`,
    'a SIGTERM',
  ],
  [
    'also if the node has begun to close',
    `const close = node('a', 200); process.once('SIGTERM', () => (close(), stop()))`,
    'a SIGTERM',
  ],
  ['also beside an exit hook', `process.once('SIGTERM', stop); node('a', 200); ${HOOK}`, 'a hook SIGTERM'],
  [
    'a signal that is raised just as the hand-over ends is not lost',
    `process.once('SIGTERM', () => {}); node('a', 10, stop)`,
    'a SIGTERM',
  ],
  [
    'a later one ends the process',
    `process.once('SIGTERM', () => setTimeout(stop, 200)); node('a', 10)`,
    'a SIGTERM',
  ],
  [
    'a further signal is up to a program that still listens',
    `process.once('SIGTERM', stop).on('SIGTERM', () => {}); node('a', 200, done)`,
    'a 7',
  ],
  [
    'Ctrl-C does not wait',
    `process.once('SIGTERM', () => process.kill(process.pid, 'SIGINT')); node('a', 20_000)`,
    'SIGINT',
  ],
  [
    'a library that exits if nobody else listens finds itself alone after the hand-over',
    `node('a', 10, () => setTimeout(() => (say(process.listenerCount('SIGTERM')), done()), 200)); process.once('SIGTERM', () => {})`,
    'a 0 7',
  ],
  [
    'a library that raises the signal if nobody else listens ends the process after the hand-over',
    `process.once('SIGTERM', () => process.listenerCount('SIGTERM') === 0 && stop()); node('a', 50, done)`,
    'a SIGTERM',
  ],
  [
    'also if it cleans up first',
    `process.once('SIGTERM', () => setTimeout(() => process.listeners('SIGTERM').length === 0 && stop())); node('a', 200, done)`,
    'a SIGTERM',
  ],
  [
    'a library that exits if nobody else listens does so after the hand-over',
    `process.on('SIGTERM', () => process.listenerCount('SIGTERM') === 1 && process.exit(3)); node('a', 50, done)`,
    'a 3',
  ],
  [
    'so does one that removes all listeners before it raises the signal',
    `process.on('SIGTERM', () => process.listenerCount('SIGTERM') === 1 && (process.removeAllListeners('SIGTERM'), stop())); node('a', 50, done)`,
    'a SIGTERM',
  ],
  [
    'a program that only asks who listens finishes its own shutdown',
    `process.once('SIGTERM', () => say(process.listenerCount('SIGTERM'))); node('a', 10, done)`,
    '0 a 7',
  ],
  [
    'it gets no second signal either',
    `process.on('SIGTERM', () => say(process.listeners('SIGTERM').length)); node('a', 10, done)`,
    '1 a 7',
  ],
  [
    'such a library leaves the signal to a program that listens',
    `process.once('SIGTERM', () => process.listenerCount('SIGTERM') === 0 && stop()).on('SIGTERM', () => say('own')); node('a', 50, done)`,
    'own a 7',
  ],
  [
    'the methods of the process are its usual ones after the hand-over',
    `const { exit } = process.once('SIGTERM', () => {}); node('a', 10, () => setTimeout(() => (say(Object.hasOwn(process, 'listenerCount')), say(process.exit === exit), done()), 200))`,
    'a false true 7',
  ],
  [
    'a node that has started during the hand-over hears the next signal',
    `node('a', 10, () => (node('b', 10), setTimeout(stop, 200))); process.once('SIGTERM', () => {})`,
    'a b SIGTERM',
  ],
  [
    'so does one that has started after it',
    `node('a', 10, () => setTimeout(() => (node('b', 10), stop()), 200)); process.once('SIGTERM', () => {})`,
    'a b SIGTERM',
  ],
  [
    'no listener is left once the node has handed over and closed',
    `const close = node('a', 10, () => (close(), setTimeout(() => say(process.listenerCount('SIGTERM'))), done())); process.once('SIGTERM', () => {})`,
    'a 0 7',
  ],
])('%s', (_, body, expected) => {
  expect(run(body)).toBe(expected);
});
