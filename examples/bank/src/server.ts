/** The module for `gaios serve`: the machines, who may call them, and how a card is charged. */

import { GaiosError, performer, type Authenticate, type ClientCall } from 'gaios';
import { createRemoteJWKSet, jwtVerify } from 'jose';
import { Wallet } from './wallet.ts';

export const machines = new URL('./machines.ts', import.meta.url);

const services = process.env['BANK_SERVICES'] ?? 'http://127.0.0.1:7500';
const payments = process.env['BANK_PAYMENTS'] ?? new URL('/charges', services);
const keys = createRemoteJWKSet(new URL('/jwks.json', services));

interface User {
  subject: string;
  isStaff: boolean;
}

/** While the provider is down, clients are told to try again, and not that their tokens are wrong. */
const tryLater = (cause: unknown): never => {
  throw new GaiosError('UNAVAILABLE', 'the keys cannot be fetched', { cause });
};

export const authenticate: Authenticate<User> = async ({ token = '' }) => {
  if (!keys.fresh) await keys.reload().catch(tryLater);
  const options = { issuer: services, audience: 'bank', requiredClaims: ['sub', 'exp'] };
  const { payload } = await jwtVerify<{ sub: string; exp: number; staff?: true }>(token, keys, options);
  return { subject: payload.sub, isStaff: payload.staff === true, expiresMs: payload.exp * 1000 };
};

/** What customers may call. `total` is not among them, since only the bank itself may see it. */
const FOR_CUSTOMERS = new Set(['open', 'balance', 'topUp', 'transfer', 'newest']);

export const authorize = ({ caller, name }: ClientCall): boolean =>
  caller !== undefined && (FOR_CUSTOMERS.has(name) || (caller['isStaff'] === true && name === 'total'));

export const performers = [
  performer(
    Wallet,
    'charge',
    async (charge, { id, signal }) => {
      const request = {
        method: 'POST',
        headers: { 'idempotency-key': id },
        body: JSON.stringify(charge),
        signal,
      };
      const { status } = await fetch(payments, request);
      if (status !== 204 && status !== 402) throw new Error(`the payment service answered with ${status}`);
      return { isPaid: status === 204 };
    },
    // An attempt that fails or takes longer is repeated with the same id, so the card is charged only once.
    { timeoutMs: 5_000 },
  ),
];
