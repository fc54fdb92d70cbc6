/** What both sides of `bench shop` begin with. */

import { hash } from 'node:crypto';

export const PRODUCTS = Array.from({ length: 1_000 }, (_, at) => ({
  sku: `sku-${at}`,
  name: `Product ${at}`,
  priceCents: 450,
  stock: 1_000_000_000,
}));

export const emailOf = (user: number): string => `user-${user}@example.com`;
export const tokenOf = (user: number): string => `token-${user}`;

/** As the template does it. */
export const hashToken = (token: string): string => hash('sha256', token);
