/** Gives a command a recipe on a connected client. */

import { connect, type Client, type HandleOptions } from '@gaios/client';
import { withClient, type CallFlags, type CliIo } from '@gaios/cli-base/calls/internal';

export type Open<Recipe> = (client: Client, where: HandleOptions) => Recipe;

/** Closes the client at the end, which gives back whatever the recipe holds. */
export const withRecipe = <Recipe>(
  open: Open<Recipe>,
  flags: CallFlags,
  io: CliIo,
  use: (recipe: Recipe) => Promise<void>,
): Promise<void> => withClient(connect, open, flags, io, use);
