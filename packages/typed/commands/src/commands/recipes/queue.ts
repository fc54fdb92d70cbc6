/** `gaios queue`: shows queues, and adds, removes and retries their jobs (docs/typed/data.md). */

import { CallError } from '@gaios/client';
import { Queue, Queues, type JobStatus, type QueueCounts } from '@gaios/recipes/client';
import { InvalidArgumentError, Option, type Command } from 'commander';
import {
  counted,
  integer,
  longSeconds,
  table,
  usage,
  withCallOptions,
  withExamples,
  type CallFlags,
  type CliIo,
  type Register,
} from '@gaios/cli-base/calls/internal';
import { withRecipe, type Open } from '../../recipes/connection.ts';
import { listed, PAGE_MAX, withListOptions, type ListFlags } from '../../recipes/listing.ts';
import { cellOf, print, rejected, valueOf } from '../../recipes/values.ts';

interface AddFlags extends CallFlags {
  /** ms. */
  readonly delay?: number;
  readonly attempts?: number;
  readonly priority?: number;
  readonly deduplicationId?: string;
}

const STATUSES = ['delayed', 'ready', 'taken', 'dead'] as const;
const STATUS_HEAD = STATUSES.map((each) => each.toUpperCase());

const openAll: Open<Queues> = (client, where) => new Queues(client, where);
const open =
  (name: string): Open<Queue> =>
  (client, where) =>
    new Queue(client, name, where);

const positive = integer(1, Number.MAX_SAFE_INTEGER);

const priority = (text: string): number => {
  if (/^-?(\d\d?|100)$/.test(text)) return Number(text) || 0;
  throw new InvalidArgumentError('It must be an integer from -100 to 100.');
};

const countsOf = (counts: Omit<QueueCounts, 'cursor'>): number[] => STATUSES.map((each) => counts[each]);

export const registerQueue: Register = (parent, io) => {
  const family = parent.command('queue').description('show queues, and add, remove and retry their jobs');
  for (const register of [
    registerList,
    registerStats,
    registerJobs,
    registerAdd,
    registerCancel,
    registerPurge,
    registerRetry,
  ])
    register(family, io);
};

const registerList: Register = (family, io) => {
  const command = family
    .command('list')
    .description('list the queues, and count their jobs and waiting workers')
    .argument('[prefix]', 'default: all queues')
    .action((prefix: string | undefined, flags: ListFlags) =>
      withRecipe(openAll, flags, io, async (all) => {
        const { items: queues, hasMore } = await listed(
          (options) =>
            all.list(prefix, options).then((page) => ({ items: page.queues, hasMore: page.hasMore })),
          ({ name }) => name,
          flags,
          io,
        );
        const rows = queues.map((each) => [each.name, ...countsOf(each), each.waiters]);
        print({ queues, hasMore }, table(['QUEUE', ...STATUS_HEAD, 'WAITERS'], rows), flags, io);
      }),
    );
  withExamples(withCallOptions(withListOptions(command)), 'gaios queue list');
};

const registerStats: Register = (family, io) => {
  const command = family
    .command('stats')
    .description('count the jobs of one queue')
    .argument('<queue>')
    .action((name: string, flags: CallFlags) =>
      withRecipe(open(name), flags, io, async (queue) => {
        const { cursor: _, ...counts } = await queue.counts({ signal: io.signal });
        print(counts, table(STATUS_HEAD, [countsOf(counts)]), flags, io);
      }),
    );
  withExamples(withCallOptions(command), 'gaios queue stats mails --json');
};

const registerJobs: Register = (family, io) => {
  const show = (name: string, status: JobStatus, flags: ListFlags): Promise<void> =>
    withRecipe(open(name), flags, io, async (queue) => {
      const { signal } = io;
      const jobs = await queue.jobs(status, { limit: flags.limit, signal });
      const total = Math.max(jobs.length, (await queue.counts({ signal }))[status]);
      const rows = jobs.map((job) => [
        job.id,
        `${job.attempt}/${job.attemptsMax}`,
        cellOf(job.body),
        cellOf(job.error),
      ]);
      print({ jobs, total }, table(['ID', 'ATTEMPTS', 'BODY', 'ERROR'], rows), flags, io);
      if (total > jobs.length && !flags.json)
        io.err(`These are the first ${jobs.length} of ${total} jobs.\n`);
    });
  const withQueue = (command: Command): Command =>
    command
      .argument('<queue>')
      .option('--limit <count>', 'list at most this many', integer(1, PAGE_MAX), PAGE_MAX);
  const jobs = withQueue(family.command('jobs'))
    .description('list the first jobs that have a status')
    .addOption(new Option('--status <status>', 'which jobs').choices(STATUSES).default('ready'))
    .action((name: string, flags: ListFlags & { readonly status: JobStatus }) =>
      show(name, flags.status, flags),
    );
  withExamples(withCallOptions(jobs), 'gaios queue jobs mails --status delayed');
  const deadLetters = withQueue(family.command('dead-letters'))
    .description('list the jobs that have used up their attempts')
    .action((name: string, flags: ListFlags) => show(name, 'dead', flags));
  withExamples(withCallOptions(deadLetters), 'gaios queue dead-letters mails');
};

const registerAdd: Register = (family, io) => {
  const command = family
    .command('add')
    .description('add a job, and print its id')
    .argument('<queue>')
    .argument('<json>', 'the body of the job; - reads it from standard input')
    .option('--delay <seconds>', 'how long until the job can be taken', longSeconds)
    .option('--attempts <count>', 'after this many attempts, the job is a dead letter (default: 5)', positive)
    .option('--priority <number>', 'from -100 to 100; a higher one is taken first (default: 0)', priority)
    .option('--deduplication-id <text>', 'add nothing while a job with this id is delayed, ready or taken')
    .action(async (name: string, json: string, flags: AddFlags) => {
      const body = await valueOf(json, io);
      await withRecipe(open(name), flags, io, async (queue) => {
        const id = await queue.add(body, {
          delayMs: flags.delay,
          attemptsMax: flags.attempts,
          priority: flags.priority,
          deduplicationId: flags.deduplicationId,
          signal: io.signal,
        });
        print({ id }, `${id}\n`, flags, io);
      });
    });
  withExamples(withCallOptions(command), `gaios queue add mails '{"to": "ann"}' --delay 60`);
};

const registerCancel: Register = (family, io) => {
  const command = family
    .command('cancel')
    .description('delete one job, whatever its status')
    .argument('<queue>')
    .argument('<id>', 'the id of the job', positive)
    .action((name: string, id: number, flags: CallFlags) =>
      withRecipe(open(name), flags, io, async (queue) => {
        if (await queue.cancel(id, { signal: io.signal })) printDeleted(1, flags, io);
        else throw rejected('NOT_FOUND', `the queue "${name}" has no job ${id}`, flags, io);
      }),
    );
  withExamples(withCallOptions(command), 'gaios queue cancel mails 17');
};

const registerPurge: Register = (family, io) => {
  const command = family
    .command('purge')
    .description('delete the delayed, ready and dead jobs of one queue')
    .argument('<queue>')
    .addOption(new Option('--status <status>', 'only these jobs').choices(['delayed', 'ready', 'dead']))
    .action((name: string, flags: CallFlags & { readonly status?: Exclude<JobStatus, 'taken'> }) =>
      withRecipe(open(name), flags, io, async (queue) =>
        printDeleted(await queue.purge({ status: flags.status, signal: io.signal }), flags, io),
      ),
    );
  withExamples(withCallOptions(command), 'gaios queue purge mails', 'gaios queue purge mails --status dead');
};

const printDeleted = (deleted: number, flags: CallFlags, io: CliIo): void =>
  print({ deleted }, `deleted ${counted(deleted, 'job')}\n`, flags, io);

const registerRetry: Register = (family, io) => {
  const command = family
    .command('retry')
    .description('give dead letters their attempts again')
    .argument('<queue>')
    .argument('[id]', 'the id of the job', positive)
    .option('--all', 'all dead letters of the queue')
    .action(async (name: string, id: number | undefined, flags: CallFlags & { readonly all?: true }) => {
      if ((id === undefined) === (flags.all === undefined))
        throw usage('give either the id of a job, or --all');
      const { signal } = io;
      await withRecipe(open(name), flags, io, async (queue) => {
        if (id !== undefined && !(await queue.revive(id, { signal })))
          throw rejected('NOT_FOUND', `the queue "${name}" has no dead letter ${id}`, flags, io);
        const retried = id === undefined ? await retryAll(queue, signal) : 1;
        print({ retried }, `retried ${counted(retried, 'job')}\n`, flags, io);
      });
    });
  withExamples(withCallOptions(command), 'gaios queue retry mails 17', 'gaios queue retry mails --all');
};

/**
 * Retries dead jobs, oldest first. It stops after as many as were dead at the start, since workers may fail them again
 * as fast as they come.
 */
const retryAll = async (queue: Queue, signal: AbortSignal): Promise<number> => {
  let left = (await queue.counts({ signal })).dead;
  let retried = 0;
  try {
    while (left > 0) {
      const letters = (await queue.deadLetters({ signal })).slice(0, left);
      if (letters.length === 0) break;
      left -= letters.length;
      const results = await Promise.allSettled(letters.map(({ id }) => queue.revive(id, { signal })));
      retried += results.filter((each) => each.status === 'fulfilled' && each.value).length;
      for (const each of results) if (each.status === 'rejected') throw each.reason;
    }
    return retried;
  } catch (error) {
    throw retried === 0 ? error : new CallError(error, 'unknown');
  }
};
