/** The token of the client ports. Benchmarks send one, as programs must. Their nodes hold no real data. */

export const TOKEN = 'the-token-of-the-benchmarks';

export const AUTHORIZATION = `authorization: Bearer ${TOKEN}`;
