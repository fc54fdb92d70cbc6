/** The arguments of the banks of Gaios. */

import * as z from 'zod';

export const accountSchema = z.int().nonnegative();
export const accountsSchema = z.array(accountSchema);
export const transferSchema = z.object({ from: accountSchema, to: accountSchema, cents: z.int().positive() });
