/** Lists keys, queues or locks by prefix, across the pages in which a machine returns them. */

import { printable } from '@gaios/sm-base';
import type { PageOptions } from '@gaios/recipes/client';
import type { Command } from 'commander';
import { integer, type CallFlags, type CliIo } from '@gaios/cli-base/calls/internal';

/** The most that a recipe returns in one call. */
export const PAGE_MAX = 1_000;
const LIMIT_MAX = 50_000;

export interface ListFlags extends CallFlags {
  readonly limit: number;
  readonly after?: string;
}

export interface Page<Item> {
  readonly items: readonly Item[];
  readonly hasMore: boolean;
}

export const withListOptions = (command: Command): Command =>
  command
    .option('--limit <count>', 'list at most this many', integer(1, LIMIT_MAX), PAGE_MAX)
    .option('--after <name>', 'start the list after this name');

/** Says on the standard error if it leaves some out. */
export const listed = async <Item>(
  pageOf: (options: PageOptions) => Promise<Page<Item>>,
  nameOf: (item: Item) => string,
  flags: ListFlags,
  io: CliIo,
): Promise<Page<Item>> => {
  const items: Item[] = [];
  let { after } = flags;
  while (items.length < flags.limit) {
    const page = await pageOf({
      after,
      limit: Math.min(PAGE_MAX, flags.limit - items.length),
      signal: io.signal,
    });
    items.push(...page.items);
    if (!page.hasMore) return { items, hasMore: false };
    after = nameOf(items.at(-1) as Item);
  }
  if (!flags.json)
    io.err(`The list stops at "${printable(after ?? '')}". For more, use --limit or --after.\n`);
  return { items, hasMore: true };
};
