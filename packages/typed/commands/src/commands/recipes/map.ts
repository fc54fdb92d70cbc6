/** `gaios map`: reads, changes and watches the replicated map (docs/typed/data.md). */

import { ReplicatedMap, type MapEvent } from '@gaios/recipes/client';
import { printable } from '@gaios/sm-base';
import { Option } from 'commander';
import {
  CliError,
  counted,
  integer,
  longSeconds,
  table,
  usage,
  withCallOptions,
  withExamples,
  withWatchOptions,
  type CallFlags,
  type CliIo,
  type Register,
  type WatchFlags,
} from '@gaios/cli-base/calls/internal';
import { withRecipe, type Open } from '../../recipes/connection.ts';
import { listed, withListOptions, type ListFlags } from '../../recipes/listing.ts';
import { cellOf, jsonOf, print, rejected, valueOf } from '../../recipes/values.ts';

interface ChangeFlags extends CallFlags {
  readonly ifVersion?: number;
  /** ms. */
  readonly ttl?: number;
  readonly prefix?: true;
  readonly yes?: true;
}

const open: Open<ReplicatedMap> = (client, where) => new ReplicatedMap(client, where);

export const registerMap: Register = (parent, io) => {
  const family = parent.command('map').description('read, change and watch the replicated map');
  for (const register of [registerGet, registerSet, registerDelete, registerList, registerWatch])
    register(family, io);
};

const registerGet: Register = (family, io) => {
  const command = family
    .command('get')
    .description('print the value of a key; the exit code is 4 if there is no such key')
    .argument('<key>')
    .action((key: string, flags: CallFlags) =>
      withRecipe(open, flags, io, async (map) => {
        const entry = await map.get(key, { signal: io.signal });
        if (entry === undefined) throw rejected('NOT_FOUND', `the map has no key "${key}"`, flags, io);
        print(entry, `${jsonOf(entry.value, 2)}\n`, flags, io);
      }),
    );
  withExamples(withCallOptions(command), 'gaios map get limits/upload');
};

const registerSet: Register = (family, io) => {
  const command = family
    .command('set')
    .description('set a key, and print its new version')
    .argument('<key>')
    .argument('<json>', 'the value; - reads it from standard input')
    .option('--ttl <seconds>', 'delete the key after this time', longSeconds)
    .option(
      '--if-version <version>',
      'only if the key has this version; 0: only if it is new',
      integer(0, Number.MAX_SAFE_INTEGER),
    )
    .action(async (key: string, json: string, flags: ChangeFlags) => {
      const value = await valueOf(json, io);
      const options = { ttlMs: flags.ttl, signal: io.signal };
      await withRecipe(open, flags, io, async (map) => {
        const version = await (flags.ifVersion === undefined
          ? map.set(key, value, options)
          : map.compareAndSet(key, flags.ifVersion, value, options));
        if (version === undefined) throw versionDiffers(key, flags, io);
        print({ version }, `${version}\n`, flags, io);
      });
    });
  withExamples(
    withCallOptions(command),
    'gaios map set limits/upload 10',
    `gaios map set banner '"Back at noon"' --ttl 3600`,
  );
};

const registerDelete: Register = (family, io) => {
  const command = family
    .command('delete')
    .description('delete a key, or all keys with a prefix')
    .argument('<key>')
    .option('--prefix', 'delete all keys that begin with <key>')
    .option('--yes', 'confirm an empty prefix, which deletes all keys')
    .addOption(
      new Option('--if-version <version>', 'only if the key has this version')
        .argParser(integer(1, Number.MAX_SAFE_INTEGER))
        .conflicts('prefix'),
    )
    .action(async (key: string, flags: ChangeFlags) => {
      const { prefix, yes, ifVersion } = flags;
      const { signal } = io;
      if (prefix && key === '' && !yes)
        throw usage(
          'the prefix is empty, so this would delete all keys of the map; add --yes if you mean that',
        );
      await withRecipe(open, flags, io, async (map) => {
        const deleted = prefix
          ? await map.deletePrefix(key, { signal })
          : Number(await map.delete(key, { ifVersion, signal }));
        if (deleted === 0 && ifVersion !== undefined) throw versionDiffers(key, flags, io);
        print({ deleted }, `deleted ${counted(deleted, 'key')}\n`, flags, io);
      });
    });
  withExamples(
    withCallOptions(command),
    'gaios map delete limits/upload',
    'gaios map delete --prefix limits/',
  );
};

const registerList: Register = (family, io) => {
  const command = family
    .command('list')
    .description('list the keys with a prefix, and their values')
    .argument('[prefix]', 'default: all keys')
    .action((prefix: string | undefined, flags: ListFlags) =>
      withRecipe(open, flags, io, async (map) => {
        // Keep the cursor of the first page, so that a watcher also gets what changes between the pages.
        let cursor: string | undefined;
        const { items: entries, hasMore } = await listed(
          async (options) => {
            const page = await map.range(prefix ?? '', options);
            cursor ??= page.cursor;
            return { items: page.entries, hasMore: page.hasMore };
          },
          ({ key }) => key,
          flags,
          io,
        );
        const rows = entries.map((each) => [each.key, each.version, cellOf(each.value)]);
        print({ entries, hasMore, cursor }, table(['KEY', 'VERSION', 'VALUE'], rows), flags, io);
      }),
    );
  withExamples(withCallOptions(withListOptions(command)), 'gaios map list limits/');
};

const registerWatch: Register = (family, io) => {
  const command = family
    .command('watch')
    .description('print the changes of the keys with a prefix as they happen')
    .argument('[prefix]', 'default: all keys')
    .action((prefix: string | undefined, flags: WatchFlags) =>
      withRecipe(open, flags, io, (map) => watch(map, prefix ?? '', flags, io)),
    );
  withExamples(withWatchOptions(command), 'gaios map watch limits/');
};

const watch = async (map: ReplicatedMap, prefix: string, flags: WatchFlags, io: CliIo): Promise<void> => {
  const { signal } = io;
  let after = flags.after ?? (await map.range(prefix, { limit: 1, signal })).cursor;
  let left = flags.count ?? Infinity;
  const changes = map.watch(prefix, { after, signal });
  io.err('watching\n');
  for await (const { event, cursor } of changes) {
    print({ event, cursor }, lineOf(event), flags, io);
    after = cursor;
    if (--left === 0 || (await io.drained?.()) === false) return;
  }
  throw new CliError(`interrupted; resume with --after ${printable(after)}`);
};

const lineOf = (event: MapEvent): string =>
  `${event.type} ${jsonOf(event.key)}${event.type === 'set' ? ` ${jsonOf(event.value)}` : ''}\n`;

const versionDiffers = (key: string, flags: ChangeFlags, io: CliIo): CliError => {
  const why = flags.ifVersion === 0 ? 'exists already' : `does not have the version ${flags.ifVersion}`;
  return rejected('VERSION_DIFFERS', `the key "${key}" ${why}`, flags, io);
};
