/** Writes and checks the archives of `prices.mjs`: audits of 0.11.0, request ids, and a migration that has changed rows. */

// The strict functions compare prototypes, which differ under Jest.
import { deepEqual, equal, ok } from 'node:assert';
import { alone, EAGER_CLEANING, gaios, run, Service, thisCheckout, until } from './processes.ts';

const [SUM, PRICES] = [1, 2];
/** Each round has enough operations for two audits. */
const AMOUNTS = [1, 2, 3, 4, 5];
const AUDITED = { tuning: { ...EAGER_CLEANING, auditInterval: 4 } };

interface Request {
  readonly smId: number;
  readonly amount: number;
  readonly requestId: { readonly clientId: string; readonly number: number };
  readonly result: number;
}

const start = (checkout: string, options: object): Promise<Service> =>
  Service.start(checkout, { timeoutMs: 60_000, ...options }, 'prices.mjs');

const propose = async (service: Service, { smId, amount, requestId }: Partial<Request>): Promise<number> =>
  (await service.call('propose', 0, Buffer.from(String(amount)), smId, { requestId })).result;

const stateOf = async (service: Service) => ({
  sum: (await service.call('read', 0, SUM, null)).result,
  prices: (await service.call('read', 0, PRICES, null)).result,
});

/** Each round has clients of its own. */
const writeRound = async (service: Service, round: number): Promise<Request[]> => {
  const requests = [];
  for (const amount of AMOUNTS) {
    for (const smId of [SUM, PRICES]) {
      const request = { smId, amount, requestId: { clientId: `client ${round}.${smId}`, number: amount } };
      requests.push({ ...request, result: await propose(service, request) });
    }
  }
  return requests;
};

/** No call shows the values of audits, so this looks for a report in the files. */
const untilAudited = (dataDir: string): Promise<void> =>
  until('the log has an audit', () => run('grep', ['-rqF', '"kind":"found"', dataDir]).catch(() => false));

/** Round 1 is before the migration. With `checkpoints`, round 2 is in a checkpoint, and round 3 in the log behind it. */
export const writePrices = async (checkout: string, dataDir: string, checkpoints: boolean) => {
  const options = { ...alone(dataDir), ...AUDITED, checkpoints };
  const first = await start(checkout, options);
  const requests = await writeRound(first, 1);
  await first.close();

  const service = await start(checkout, { ...options, inCents: true });
  requests.push(...(await writeRound(service, 2)));
  if (checkpoints) await service.deleteLog(0, 10);
  requests.push(...(await writeRound(service, 3)));
  await untilAudited(dataDir);
  const state = await stateOf(service);
  deepEqual(state.prices, [...AMOUNTS.map((amount) => amount * 100), ...AMOUNTS, ...AMOUNTS]);
  await service.kill();
  return { kind: 'prices', killed: true, requests, state };
};

/** The backup is from before the migration, so its restore has to run that. */
export const writePricesBackup = async (checkout: string, folder: string) => {
  const service = await start(checkout, { ...alone(`${folder}-source`), ...AUDITED });
  const requests = await writeRound(service, 1);
  await untilAudited(`${folder}-source`);
  for (const groupIdx of [0, 1]) await service.checkpoint(groupIdx);
  const { sum, prices } = await stateOf(service);
  await service.close();
  await gaios(checkout, 'checkpoint', 'export', `${folder}-source`, '--to', folder);
  const state = { sum, prices: prices.map((amount: number) => amount * 100) };
  return { kind: 'prices', isBackup: true, requests, state };
};

/** The migration has changed the rows before it, once, and no repeat is executed. */
export const expectPrices = async (
  options: object,
  { requests, state }: { requests: Request[]; state: { sum: number; prices: number[] } },
): Promise<void> => {
  const service = await start(thisCheckout, { ...options, inCents: true });
  deepEqual(await stateOf(service), state);
  for (const request of requests) {
    const answer = await propose(service, request).catch(({ code }) => code);
    // A machine on SQLite keeps no results beyond its last checkpoint.
    ok(answer === request.result || (request.smId === PRICES && answer === 'RESULT_LOST'), String(answer));
  }
  deepEqual(await stateOf(service), state);
  equal(await propose(service, { smId: SUM, amount: 1 }), state.sum + 1);
  equal(await propose(service, { smId: PRICES, amount: 1 }), state.prices.length + 1);
  await service.checkpoint(0);
  deepEqual(service.faults, []);
};
