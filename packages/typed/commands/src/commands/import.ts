/** `gaios import`: feeds a file to a command that takes an array (docs/typed/data.md). */

import { InvalidArgumentError, Option } from 'commander';
import { integer, withCallOptions, withExamples, type Register } from '@gaios/cli-base/calls/internal';
import type { ImportFlags } from '../import/run.ts';

export const registerImport: Register = (parent, io) => {
  const command = parent
    .command('import')
    .description('feed CSV, JSON or a table of SQLite to a command, in batches; run it again to continue')
    .argument('<machine>', "the machine's smName, its smId, or the name of its class")
    .argument('<command>', 'a command that takes an array of objects')
    .argument('<file>', 'CSV with a header, a JSON array of objects, JSON Lines, or a SQLite database')
    .option('--table <name>', 'the table or view of a SQLite database')
    .addOption(
      new Option('--query <select>', 'the rows of a SQLite database, in place of --table').conflicts('table'),
    )
    .option('--ignore <column>', 'leave this column out; repeat the flag for several', ignored)
    .option(
      '--delimiter <character>',
      'what separates cells, or "tab" (default: as in the header)',
      delimiter,
    )
    .addOption(new Option('--decimal <character>', 'the decimal separator').choices(['.', ',']))
    .option('--null <text>', 'the text without quotes that means null (default: an empty cell)')
    .option('--utc', 'read times without a time zone as UTC')
    .option('--encoding <name>', 'such as windows-1252 (default: UTF-8, or by the byte order mark)', encoding)
    .option('--batch <rows>', 'the most rows in one call', integer(1, 100_000), 1000)
    .option('--progress <file>', 'where to keep the progress (default: <file>[.<table>].<command>.progress)')
    .option(
      '--from-line <number>',
      'begin a new import at this line, or row of an array or table',
      integer(1, 1e15),
    )
    .action(async (machine: string, name: string, path: string, flags: ImportFlags) => {
      const { importFile } = await import('../import/run.ts');
      await importFile({ machine, name, path }, flags, io);
    });
  withExamples(
    withCallOptions(command, 'how long to keep trying each batch'),
    'gaios import Shop addProducts products.csv --clients localhost:7300',
    'gaios import Shop addProducts sheet.csv --encoding windows-1252 --decimal ,',
    'gaios import Shop addProducts shop.db --table products',
  );
};

const ignored = (name: string, before: readonly string[] = []): readonly string[] => [...before, name.trim()];

const delimiter = (text: string): string => {
  if (/^(tab|\\t)$/i.test(text)) return '\t';
  if (/^[\t !#-~]$/.test(text)) return text;
  throw new InvalidArgumentError('Give one ASCII character other than a quote, or "tab".');
};

const encoding = (name: string): string => {
  try {
    return new TextDecoder(name).encoding;
  } catch {
    throw new InvalidArgumentError(
      'Give an encoding such as windows-1252, macintosh, shift_jis or utf-16le.',
    );
  }
};
