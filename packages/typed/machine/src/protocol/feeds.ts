/** The types of feeds, by which a watcher gets only some of a machine's events (docs/typed/events.md, "Feeds"). */

import type { KeyMark, KeyOption } from './members.ts';
import type { Schema } from '@gaios/schemas/internal';

/** `Arguments` is empty if it has no schema. */
export interface MachineFeed<Arguments extends readonly unknown[] = readonly unknown[]> {
  readonly kind: 'feed';
  /** For inference only. */
  readonly '~types'?: { readonly arguments: Arguments };
}

/** `Watcher` is the argument, if the feed has a schema, and then `at`. */
export type FeedFilter<Event, Watcher extends readonly unknown[]> = (
  event: Event,
  ...watcher: Watcher
) => boolean;

/** The node looks up the watchers of an event by its keys, so the others cost nothing. */
export type FeedIndex<Event, Watcher extends readonly unknown[]> = {
  /** The key of an event, or several, or none. It must depend only on the event. */
  readonly by: (event: Event) => string | readonly string[] | undefined;
  /** Decides among the events that have the watcher's key or prefix. */
  readonly filter?: FeedFilter<Event, Watcher>;
} & (
  | { readonly key: (...watcher: Watcher) => string; readonly prefix?: undefined }
  | { readonly prefix: (...watcher: Watcher) => string; readonly key?: undefined }
);

type FeedRule<Event, Watcher extends readonly unknown[]> =
  FeedFilter<Event, Watcher> | FeedIndex<Event, Watcher>;

/** `this.feed`. */
export interface DefineFeed<Event, Context> {
  <Input, Output, Key extends string = never>(
    schema: Schema<Input, Output>,
    rule: FeedRule<Event, [argument: Output, at: Context]>,
    options?: KeyOption<[argument: Output, at: Context], Key>,
  ): MachineFeed<[argument: Input]> & KeyMark<Key>;
  <Key extends string = never>(
    rule: FeedRule<Event, [at: Context]>,
    options?: KeyOption<[at: Context], Key>,
  ): MachineFeed<[]> & KeyMark<Key>;
}

/** The names of a machine's feeds, each with its arguments. */
export type FeedsOf<M> = {
  [
    K in keyof M as K extends '~event' | '~caller' | 'state' ? never : M[K] extends MachineFeed ? K : never
  ]: M[K] extends MachineFeed<infer Arguments> ? Arguments : never;
};
