/** Hooks of Node's module loader, which tell `gaios dev` the files that the user's module imports. */

import type { InitializeHook, ResolveFnOutput, ResolveHook } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { MessagePort } from 'node:worker_threads';
import { stampOf } from './watch.ts';

let port: MessagePort | undefined;

export const initialize: InitializeHook<MessagePort> = (given) => {
  port = given;
};

const tell = (path: string): void => {
  if (!path.includes('/node_modules/')) port?.postMessage([path, stampOf(path)]);
};

/** Synchronous if `next` is, so that it serves both `registerHooks` and `register`. */
export const resolve: ResolveHook = (specifier, context, next) => {
  const found = (resolved: ResolveFnOutput): ResolveFnOutput => {
    if (resolved.url.startsWith('file:')) tell(fileURLToPath(resolved.url));
    return resolved;
  };
  const missing = (error: unknown): never => {
    // The folder changes when the missing file is made.
    if (specifier.startsWith('.') && context.parentURL?.startsWith('file:') === true)
      tell(dirname(fileURLToPath(new URL(specifier, context.parentURL))));
    throw error;
  };
  try {
    const resolved = next(specifier, context);
    return resolved instanceof Promise ? resolved.then(found, missing) : found(resolved);
  } catch (error) {
    return missing(error);
  }
};
