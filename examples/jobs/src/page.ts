/** The script of page.html. The client finds a server that works, and repeats a call so that it runs only once. */
/// <reference lib="dom" />

import { CallError, connect, type Client, type LiveOptions } from '@gaios/client';
import { Queue } from '@gaios/recipes/client';
import type { Jobs } from './jobs.ts';

/** The addresses of all three servers, which server.ts fills in. */
declare const SERVERS: string[];

const QUEUE_SM_ID = 99_000_002;
/** A call waits through an outage. If it gave up soon, the user could not know whether to add the jobs again. */
const PATIENT = { timeoutMs: 30 * 60_000 };
const RETRY_MS = 5_000;
/** So many earlier calls keep their lines, so that the page accounts for all of several quick clicks. */
const DONE_LINES_KEPT = 4;

const element = (selector: string): HTMLElement => document.querySelector(selector) as HTMLElement;
const make = (tag: string, textContent: string, className = ''): HTMLElement =>
  Object.assign(document.createElement(tag), { textContent, className });

/** By part of the page, why that part is not current. */
const problems = new Map<string, string>();
const showProblem = (part: string, text: string | undefined): void => {
  if (text === undefined) problems.delete(part);
  else problems.set(part, text);
  element('#status').textContent = [...new Set(problems.values())].join(' ');
  element('dl').classList.toggle('stale', problems.size > 0);
};

/** Repeats `work` until it succeeds. Watchers wait through outages by themselves, so this is for other errors. */
const keepTrying = async <T>(part: string, work: (options: LiveOptions) => Promise<T>): Promise<T> => {
  const onConnection = (isConnected: boolean): void =>
    showProblem(part, isConnected ? undefined : 'Not connected. The numbers may be out of date.');
  for (;;) {
    try {
      return await work({ onConnection });
    } catch (error) {
      const { code, message } = error as CallError;
      const step =
        code === 'UNAUTHENTICATED'
          ? 'Open the whole address that "npm run jobs" has printed.'
          : 'Trying again…';
      showProblem(part, `Not connected (${message}). ${step}`);
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
};

/** Adds all of the jobs or none, and has a line of its own. The line of a failure stays until the user dismisses it. */
const add = async (queue: Queue<string>, body: string, count: number): Promise<void> => {
  for (const old of Array.from(document.querySelectorAll('#calls .done')).slice(0, -DONE_LINES_KEPT))
    old.remove();
  const what = `${count} ${count === 1 ? 'job' : 'jobs'} "${body}"`;
  const line = element('#calls').appendChild(make('p', `${what}: waiting for the servers…`));
  try {
    await queue.addAll(
      Array.from({ length: count }, () => ({ body })),
      PATIENT,
    );
    line.replaceWith(make('p', `${what}: added.`, 'done'));
  } catch (error) {
    const isUnclear = error instanceof CallError && error.outcome !== 'not-executed';
    const text = `${what}: ${isUnclear ? 'perhaps not added' : 'not added'} (${(error as Error).message}).`;
    const failed = make('p', text, 'failed');
    failed.appendChild(make('button', 'Dismiss')).addEventListener('click', () => failed.remove());
    line.replaceWith(failed);
  }
};

// The token is in the fragment of the address, which a browser does not send with its requests.
const client: Client = await keepTrying('counts', () =>
  connect(SERVERS, { token: () => location.hash.slice(1) }),
);
const queue = new Queue<string>(client, 'jobs');
const machine = client.machine<typeof Jobs>(QUEUE_SM_ID);

element('form').addEventListener('submit', (event) => {
  event.preventDefault();
  void add(
    queue,
    (element('input') as HTMLInputElement).value,
    event.submitter?.matches('[name=many]') ? 10 : 1,
  );
});
for (const button of Array.from(document.querySelectorAll<HTMLButtonElement>('form button'))) {
  button.disabled = false;
  // A double click adds the jobs once.
  button.addEventListener('click', (event) => event.detail > 1 && event.preventDefault());
}

/** The view `deadLetters` returns only the first ones. */
const showMoreDead = (): void => {
  const [shown, count] = [element('#deadLetters').childElementCount, Number(element('#dead').textContent)];
  element('#moreDead').hidden = !(shown > 0 && count > shown);
  element('#moreDead').textContent = `The list shows only the first ${shown} of ${count} dead letters.`;
};

void keepTrying('counts', async (options) => {
  for await (const { cursor: _, ...counts } of machine.live('counts', { queue: 'jobs' }, options)) {
    for (const [name, count] of Object.entries(counts)) element(`#${name}`).textContent = `${count}`;
    showMoreDead();
  }
});
void keepTrying('ended', async (options) => {
  for await (const count of machine.live('endedCount', options)) element('#ended').textContent = `${count}`;
});
void keepTrying('dead letters', async (options) => {
  for await (const jobs of machine.live('deadLetters', { queue: 'jobs' }, options)) {
    element('#deadLetters').replaceChildren(
      ...jobs.map(({ id, body, error = 'no worker has answered' }) =>
        make('li', `dead letter ${id}: "${String(body)}" (${error})`),
      ),
    );
    showMoreDead();
  }
});
void keepTrying('events', async () => {
  showProblem('events', undefined);
  for await (const { event } of queue.watch()) {
    element('#events').prepend(make('li', `job ${event.id}: ${event.type}`, event.type));
    document.querySelector('#events li:nth-child(21)')?.remove();
  }
});
