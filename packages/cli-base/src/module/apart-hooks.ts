/** Hooks of Node's module loader, which give each side of `--against` its own copy of everything that it imports. */

import type { InitializeHook, ResolveFnOutput, ResolveHook } from 'node:module';
import type { MessagePort } from 'node:worker_threads';

/** The parameter in the URL of a module that names its side. Node.js evaluates a module once for each URL. */
export const SIDE = 'gaios-side';

/** Gaios keeps nothing of a machine in its modules, and the command must know its classes. */
const OF_GAIOS = /^@?gaios(\/|$)/;

let port: MessagePort | undefined;

/** The port gets the URL of each module that a side imports. */
export const initialize: InitializeHook<MessagePort> = (given) => {
  port = given;
};

/** Synchronous if `next` is, so that it serves both `registerHooks` and `register`. */
export const resolve: ResolveHook = (specifier, context, next) => {
  const { parentURL = '' } = context;
  const side = parentURL.startsWith('file:') ? new URL(parentURL).searchParams.get(SIDE) : null;
  const resolved = next(specifier, context);
  if (side === null || OF_GAIOS.test(specifier) || [...context.conditions].includes('require'))
    return resolved;
  const ofSide = (found: ResolveFnOutput): ResolveFnOutput => {
    if (!found.url.startsWith('file:')) return found;
    const url = new URL(found.url);
    url.searchParams.set(SIDE, side);
    port?.postMessage(url.href);
    return { ...found, url: url.href };
  };
  return 'then' in resolved ? resolved.then(ofSide) : ofSide(resolved);
};
