/** The script of page.html. The client finds a node that works, and repeats a call so that it runs only once. */
/// <reference lib="dom" />

import { CallError, connect, isRejectionError, throwing, type Client } from '@gaios/client';
import type { Statement, Wallet } from './machines.ts';

/** A call waits through an outage. If it gave up soon, the user could not know whether to pay again. */
const PATIENT = { timeoutMs: 30 * 60_000 };
const RETRY_MS = 5_000;
const REASONS: Readonly<Record<string, string>> = {
  NOT_ENOUGH: 'You do not have enough money.',
  NO_ACCOUNT: 'You have no account. Reload the page, and sign in again.',
};

const element = (selector: string): HTMLElement => document.querySelector(selector) as HTMLElement;
const euros = (cents: number): string =>
  (cents / 100).toLocaleString('en', { style: 'currency', currency: 'EUR' });

const explain = (error: Error): string => {
  if (isRejectionError(error)) return `refused. ${REASONS[error.code] ?? `The reason is ${error.code}.`}`;
  if (error instanceof CallError && error.outcome !== 'not-executed')
    return `unclear, so look at your statement before you try again (${error.message}).`;
  return `failed (${error.message}).`;
};

/** Gives a call a line of its own. The line of a failure stays until the user dismisses it. */
const report = async (what: string, call: Promise<unknown>, done: string): Promise<void> => {
  for (const old of Array.from(document.querySelectorAll('#calls .done'))) old.remove();
  const line = element('#calls').appendChild(document.createElement('p'));
  line.textContent = `${what}: waiting for the bank…`;
  try {
    await call;
    Object.assign(line, { className: 'done', textContent: `${what}: ${done}` });
  } catch (error) {
    Object.assign(line, { className: 'failed', textContent: `${what}: ${explain(error as Error)}` });
    const dismiss = line.appendChild(document.createElement('button'));
    dismiss.textContent = 'Dismiss';
    dismiss.addEventListener('click', () => line.remove());
  }
};

/** Empties the form at once, so that neither a double click nor an impatient user pays twice. */
const onSubmit = (selector: string, handle: (name: string, cents: number) => Promise<void>): void => {
  const form = element(selector) as HTMLFormElement;
  // The second click would make the browser ask the user to fill in the form again.
  form.lastElementChild?.addEventListener('click', (event) => {
    if ((event as MouseEvent).detail > 1) event.preventDefault();
  });
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const fields = new FormData(form);
    form.reset();
    const name = (fields.get('name') as string | null) ?? '';
    void handle(name.trim(), Math.round(Number(fields.get('euros')) * 100));
  });
};

const showProblem = (text: string): void => {
  element('#status').textContent = text;
  element('#balance').classList.toggle('stale', text !== '');
};

const showStatement = async (client: Client): Promise<never> => {
  const table = element('table') as HTMLTableElement;
  const onConnection = (isConnected: boolean): void =>
    showProblem(isConnected ? '' : 'Not connected. Your balance and statement may be out of date.');
  for (;;) {
    try {
      for await (const lines of client.machine<typeof Statement>(2).live('newest', { onConnection })) {
        element('#balance').textContent = euros(lines[0]?.balance ?? 0);
        table.replaceChildren();
        for (const { dateMs, text, cents } of lines) {
          const row = table.insertRow();
          for (const cell of [new Date(dateMs).toLocaleTimeString(), text, cents === 0 ? '' : euros(cents)])
            row.insertCell().textContent = cell;
        }
      }
    } catch (error) {
      showProblem(`Your balance and statement may be out of date (${(error as Error).message}).`);
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
};

const signIn = async (name: string): Promise<void> => {
  const ask = async (): Promise<{ token: string; nodes: string }> =>
    (await fetch('/sign-in', { method: 'POST', body: JSON.stringify({ name }) })).json();
  const client = await connect((await ask()).nodes, { token: async () => (await ask()).token });
  const wallet = throwing(client.machine<typeof Wallet>(1));
  await wallet.open(PATIENT).catch(async (error: unknown) => {
    await client.close();
    throw error;
  });

  onSubmit('#topUp', (_, cents) =>
    report(
      `Top-up of ${euros(cents)}`,
      wallet.topUp(cents, PATIENT),
      'ordered. Your statement shows it when the payment service has answered.',
    ),
  );
  onSubmit('#transfer', (to, cents) =>
    report(`Transfer of ${euros(cents)} to ${to}`, wallet.transfer({ to, cents }, PATIENT), 'sent.'),
  );
  element('h1').textContent = `The account of ${name}`;
  element('main').hidden = false;
  void showStatement(client);
};

onSubmit('#signIn', async (name) => {
  if (name === '') return;
  element('#signIn').hidden = true;
  await report(`Sign-in as ${name}`, signIn(name), 'done.');
  element('#signIn').hidden = !element('main').hidden;
});
