/** The script of page.html. The client finds a node that works, and repeats a call so that it runs only once. */
/// <reference lib="dom" />

import { CallError, connect, isRejectionError, throwing, type Client } from '@gaios/client';
import type { Statement, Wallet } from './machines.ts';

/** A call waits through an outage. If it gave up soon, the user could not know whether to pay again. */
const PATIENT = { timeoutMs: 30 * 60_000 };
const RETRY_MS = 5_000;
/** The bank remembers an idempotency key for 24 hours. A later repeat could pay twice. */
const REPEAT_MS = 23 * 3_600_000;
const CENTS_MAX = 1_000_000;
const UNCLEAR = 'unclear, so look at your statement before you try again';
const REASONS: Readonly<Record<string, string>> = {
  NOT_ENOUGH: 'You do not have enough money.',
  NO_ACCOUNT: 'You have no account. Reload the page.',
};

/** A top-up or a transfer. It stays in the tab's storage until the bank has answered, so that it outlasts a reload. */
interface Order {
  readonly idempotencyKey: string;
  readonly atMs: number;
  /** The receiver of a transfer. */
  readonly to: string | undefined;
  readonly cents: number;
  /** The newest line of the statement when the order was given. */
  readonly afterId: number;
}

const element = (selector: string): HTMLElement => document.querySelector(selector) as HTMLElement;
const fieldsOf = (form: Element): HTMLInputElement[] => Array.from(form.querySelectorAll('input'));
const euros = (cents: number): string =>
  (cents / 100).toLocaleString('en', { style: 'currency', currency: 'EUR' });

/** Reads `1.50` and `1,50`. It refuses `1,500`, which means a different amount in different countries. */
const centsOf = (text: string): number | undefined => {
  const [, whole, fraction = ''] = /^(\d+)(?:[.,](\d{1,2}))?$/.exec(text.trim()) ?? [];
  const cents = Number(whole) * 100 + Number(fraction.padEnd(2, '0'));
  return cents >= 1 && cents <= CENTS_MAX ? cents : undefined;
};

/** Gives a call a line of its own. */
const begin = (what: string): HTMLElement => {
  for (const old of Array.from(document.querySelectorAll('#calls .done'))) old.remove();
  const line = element('#calls').appendChild(document.createElement('p'));
  return Object.assign(line, { textContent: `${what}: waiting for the bank…` });
};

const succeed = (line: HTMLElement, textContent: string): void =>
  void Object.assign(line, { className: 'done', textContent });

/** The line of a failure stays until the user dismisses it. */
const fail = (line: HTMLElement, textContent: string): void => {
  element('#calls').append(Object.assign(line, { className: 'failed', textContent }));
  const dismiss = line.appendChild(document.createElement('button'));
  dismiss.textContent = 'Dismiss';
  dismiss.addEventListener('click', () => line.remove());
};

/**
 * Empties the form at once, so that neither a double click nor an impatient user pays twice. If `handle` resolves with
 * false, nothing has happened, and the form gets its text back, unless the user has begun to fill it in again.
 */
const onSubmit = (selector: string, handle: (name: string, cents: number) => Promise<boolean>): void => {
  const form = element(selector) as HTMLFormElement;
  const amount = form.querySelector<HTMLInputElement>('[name=euros]');
  amount?.addEventListener('input', () =>
    amount.setCustomValidity(
      centsOf(amount.value) === undefined ? 'Enter an amount from 0.01 to 10000, such as 1.50 or 1,50.' : '',
    ),
  );
  // The second click would make the browser ask the user to fill in the form again.
  form.lastElementChild?.addEventListener('click', (event) => {
    if ((event as MouseEvent).detail > 1) event.preventDefault();
  });
  const submit = async (): Promise<void> => {
    const typed = new Map(fieldsOf(form).map(({ name, value }) => [name, value]));
    form.reset();
    if (await handle(typed.get('name')?.trim() ?? '', centsOf(typed.get('euros') ?? '') ?? 0)) return;
    if (fieldsOf(form).some(({ value }) => value !== '')) return;
    for (const field of fieldsOf(form)) field.value = typed.get(field.name) ?? '';
    amount?.setCustomValidity('');
  };
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    void submit();
  });
};

const showProblem = (text: string): void => {
  element('#status').textContent = text;
  element('#balance').classList.toggle('stale', text !== '');
};

let statement: readonly { id: number; text: string; cents: number }[] = [];
/** The transfers that this page has called "sent", with their lines. */
const sent = new Map<Order, HTMLElement>();

const nameOf = ({ to, cents }: Order): string =>
  to === undefined ? `Top-up of ${euros(cents)}` : `Transfer of ${euros(cents)} to ${to}`;

/** The receiver's group may refuse a transfer after the sender's group has accepted it. Only the statement tells of that. */
const showReturns = (): void => {
  for (const [order, line] of sent) {
    const { to, cents, afterId } = order;
    const text = `Returned: ${to} has no account`;
    if (!statement.some((each) => each.id > afterId && each.text === text && each.cents === cents)) continue;
    sent.delete(order);
    fail(line, `${nameOf(order)}: returned. There is no account with that name.`);
  }
};

const showStatement = async (client: Client): Promise<never> => {
  const table = element('table') as HTMLTableElement;
  const onConnection = (isConnected: boolean): void =>
    showProblem(isConnected ? '' : 'Not connected. Your balance and statement may be out of date.');
  for (;;) {
    try {
      for await (const lines of client.machine<typeof Statement>(2).live('newest', { onConnection })) {
        statement = lines;
        element('main').hidden = false;
        element('#balance').textContent = euros(lines[0]?.balance ?? 0);
        table.replaceChildren();
        for (const { dateMs, text, cents } of lines) {
          const row = table.insertRow();
          for (const cell of [new Date(dateMs).toLocaleTimeString(), text, cents === 0 ? '' : euros(cents)])
            row.insertCell().textContent = cell;
        }
        showReturns();
      }
    } catch (error) {
      showProblem(`Your balance and statement may be out of date (${(error as Error).message}).`);
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
};

const ordersOf = (user: string): Order[] => JSON.parse(sessionStorage.getItem(`orders of ${user}`) ?? '[]');
const keepOrders = (user: string, orders: Order[]): void =>
  sessionStorage.setItem(`orders of ${user}`, JSON.stringify(orders));

/**
 * Makes the call, and resolves with false if it has certainly changed nothing. The idempotency key lets a reloaded page
 * repeat the call: if the first one has run, the bank gives the same answer, and pays nothing again.
 */
const place = async (
  client: Client,
  user: string,
  order: Order,
  earlierLine?: HTMLElement,
): Promise<boolean> => {
  const { to, cents, idempotencyKey } = order;
  const [what, options] = [nameOf(order), { ...PATIENT, idempotencyKey }];
  const line = earlierLine ?? begin(what);
  const wallet = throwing(client.machine<typeof Wallet>(1));
  try {
    if (Date.now() > order.atMs + REPEAT_MS) throw new Error('it is too old to be repeated');
    await (to === undefined ? wallet.topUp(cents, options) : wallet.transfer({ to, cents }, options));
    const later = 'ordered. Your statement shows it when the payment service has answered.';
    succeed(line, `${what}: ${to === undefined ? later : 'sent.'}`);
    if (to !== undefined) sent.set(order, line);
    showReturns();
    return true;
  } catch (error) {
    if (isRejectionError(error)) {
      fail(line, `${what}: refused. ${REASONS[error.code] ?? `The reason is ${error.code}.`}`);
      return false;
    }
    // If a repeat was not executed, the call before the reload may still have been.
    const isUnclear =
      earlierLine !== undefined || (error instanceof CallError && error.outcome !== 'not-executed');
    fail(line, `${what}: ${isUnclear ? UNCLEAR : 'failed'} (${(error as Error).message}).`);
    return isUnclear;
  } finally {
    keepOrders(
      user,
      ordersOf(user).filter((each) => each.idempotencyKey !== idempotencyKey),
    );
  }
};

/** After a reload, it waits through an outage, as the calls before the reload would have. */
const openAccount = async (name: string): Promise<Client> => {
  const patience = sessionStorage.getItem('user') === name ? PATIENT : {};
  const ask = async (): Promise<{ token: string; nodes: string }> =>
    (await fetch('/sign-in', { method: 'POST', body: JSON.stringify({ name }) })).json();
  const client = await connect((await ask()).nodes, { ...patience, token: async () => (await ask()).token });
  await client
    .machine<typeof Wallet>(1)
    .open(PATIENT)
    .catch(async (error: unknown) => {
      await client.close();
      throw error;
    });
  return client;
};

const signIn = async (user: string): Promise<boolean> => {
  element('#signIn').hidden = true;
  const line = begin(`Sign-in as ${user}`);
  const waiting = new Map(ordersOf(user).map((order) => [order, begin(nameOf(order))]));
  const client = await openAccount(user).catch((error: Error) => {
    fail(line, `Sign-in as ${user}: failed (${error.message}).`);
    for (const [order, each] of waiting)
      fail(each, `${nameOf(order)}: sign in again to see what has become of it.`);
    element('#signIn').hidden = false;
  });
  if (client === undefined) return false;
  succeed(line, `Sign-in as ${user}: done.`);
  sessionStorage.setItem('user', user);
  element('h1').textContent = `The account of ${user}`;
  void showStatement(client);
  for (const [order, each] of waiting) void place(client, user, order, each);

  const give = (to: string | undefined, cents: number): Promise<boolean> => {
    const order = {
      idempotencyKey: crypto.randomUUID(),
      atMs: Date.now(),
      to,
      cents,
      afterId: statement[0]?.id ?? 0,
    };
    keepOrders(user, [...ordersOf(user), order]);
    return place(client, user, order);
  };
  onSubmit('#topUp', (_, cents) => give(undefined, cents));
  onSubmit('#transfer', give);
  return true;
};

onSubmit('#signIn', async (name) => name !== '' && signIn(name));
element('#signOut').addEventListener('click', () => {
  sessionStorage.removeItem('user');
  location.reload();
});
const signedIn = sessionStorage.getItem('user');
if (signedIn !== null) void signIn(signedIn);
