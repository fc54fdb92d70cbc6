/** What `handle.live` is made of, and how `gaios/react` reaches it even if the class has a member of that name. */

import { encodeValue } from '@gaios/codec';
import { invalid } from './protocol/errors.ts';
import { FEED_ARGUMENT_BYTES_MAX } from './protocol/service.ts';
import type { LiveViewOptions } from './live-watcher.ts';
import { checkLiveOptions } from './options.ts';
import type { LiveOptions } from './types.ts';

/** Registered, for handles of another copy of Gaios. */
export const LIVE: unique symbol = Symbol.for('gaios.live');

/** A view with its argument and caller. */
export interface LiveView {
  /** The same object for all handles of one machine on one node or client. */
  readonly machine: object;
  /** Within `machine`, the same for views that have the same results. */
  readonly id: string;
  watch(options: LiveViewOptions): AsyncIterableIterator<unknown>;
}

/** The member `LIVE` of a handle. @throws GaiosError as `encodeLiveArgument` does */
export type LiveViewOf = (name: string, argument: unknown) => LiveView;

/** @throws GaiosError INVALID_ARGUMENT, NOT_ENCODABLE, VALUE_TOO_LARGE */
export const encodeLiveArgument = (name: unknown, argument: unknown): Uint8Array => {
  if (typeof name !== 'string') throw invalid('live takes the name of a view');
  return encodeValue(argument, { name: 'argument', exact: true, bytesMax: FEED_ARGUMENT_BYTES_MAX });
};

/**
 * Splits what follows the name. A signal and a function cannot be encoded, so an object that has one is no argument.
 * @throws GaiosError INVALID_ARGUMENT
 */
export const splitLiveParameters = (parameters: readonly unknown[]): [argument: unknown, LiveOptions] => {
  const { signal, onConnection } = (parameters[0] ?? {}) as LiveOptions;
  const isOptions = typeof signal?.addEventListener === 'function' || typeof onConnection === 'function';
  const [argument, options = {}, ...more] = isOptions ? [undefined, ...parameters] : parameters;
  if (more.length > 0) throw invalid('live takes the name of a view, its argument, and options');
  checkLiveOptions(options);
  return [argument, options as LiveOptions];
};
