/** The process in which `gaios dev` loads the module and runs its nodes. It takes its orders from supervisor.ts. */

import { close as closeInspector } from 'node:inspector';
import Module, { createRequire, register } from 'node:module';
import { dirname, extname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';
import type { Node, NodeOptions } from 'gaios/engine';
import { GaiosError } from '@gaios/sm-base';
import { systemClock } from '@gaios/engine/internal';
import { ReplayError } from '@gaios/backups/util/internal';
import { CliError } from '../failure.ts';
import { loadMachines } from '../module/machines-module.ts';
import type { MachinesModule } from '../module/types.ts';
import { enableTypeScript } from '../module/typescript.ts';
import { loadHooks } from '../plugin.ts';
import { checkMachines } from '../server/check.ts';
import { runService, whenAborted } from '../server/service.ts';
import { optionsOf } from '../server/setting-flags.ts';
import { devSecret, devSettings } from './cluster.ts';
import { DevData } from './data.ts';
import { initialize, resolve as resolveHook } from './import-hooks.ts';
import { openInspector } from './inspector.ts';
import { DevOutput, thrownLine } from './output.ts';
import { leaveOutPauses } from './pauses.ts';
import type { DevSettings, Failure, Order, Report } from './protocol.ts';
import { isCopy } from './staging.ts';
import { stampOf } from './watch.ts';

const LOOK_EVERY_MS = 20;
/** A release that is held never becomes the target. */
const TARGET_LOOKS_MAX = 250;
/** The frames of Gaios must not push the user's own out of a stack. */
const FRAMES_MAX = 40;

const report = (message: Report): Promise<void> =>
  new Promise((resolve) => {
    if (process.connected) process.send?.(message, undefined, {}, () => resolve());
    else resolve();
  });

const failureOf = (error: unknown): Failure => {
  if (error instanceof CliError) return { message: error.message, exit: error.exit, code: error.code };
  if (error instanceof ReplayError)
    return { message: error.message, exit: error.isUsage ? 'usage' : 'failed', code: undefined };
  const code = error instanceof GaiosError ? error.code : undefined;
  return { message: thrownLine(error), exit: 'failed', code };
};

/** Returns a function that gives the files which were imported from now on. */
const traceImports = (): (() => Record<string, string>) => {
  const { port1, port2 } = new MessageChannel();
  // Node.js 20 has only `register`, and Node.js 26 warns of it.
  const { registerHooks } = Module as { readonly registerHooks?: (hooks: object) => void };
  if (registerHooks === undefined) {
    register(`./import-hooks${extname(import.meta.url)}`, import.meta.url, {
      data: port2,
      transferList: [port2],
    });
  } else {
    void initialize(port2);
    registerHooks({ resolve: resolveHook });
  }
  const { cache } = createRequire(import.meta.url);
  return () => {
    const required = Object.keys(cache).filter((path) => !path.includes('/node_modules/'));
    const stamps: Record<string, string> = {};
    for (let got = receiveMessageOnPort(port1); got !== undefined; got = receiveMessageOnPort(port1)) {
      const [path, stamp] = got.message as [string, string];
      stamps[path] ??= stamp;
    }
    for (const path of required) stamps[path] ??= stampOf(path);
    return stamps;
  };
};

/** Loads and checks the user's module. Returns undefined if the module cannot be served. */
const load = async (settings: DevSettings): Promise<MachinesModule | undefined> => {
  const { path } = settings;
  if (settings.pluginUrl !== undefined) ((await import(settings.pluginUrl)) as { plugIn(): void }).plugIn();
  // Gaios is loaded whole before the imports are traced, so that its own files are not watched.
  await loadHooks();
  await enableTypeScript(path === undefined ? [] : [path]);
  const stampsSoFar = path === undefined ? () => ({}) : traceImports();
  // The process need not import the files of the release.
  const sources: Record<string, string> = {};
  const onSource = (file: string): void => {
    if (!file.includes('/node_modules/')) sources[file] ??= stampOf(file);
  };
  try {
    const module = await loadMachines(path, { onSource });
    await checkMachines(module);
    await report({ kind: 'loaded', stamps: { ...sources, ...stampsSoFar() } });
    return module;
  } catch (error) {
    // A folder changes when a missing file is made.
    for (const file of Object.keys(sources)) onSource(dirname(file));
    await report({ kind: 'loaded', stamps: { ...sources, ...stampsSoFar() }, failure: failureOf(error) });
    return undefined;
  }
};

const hasOldTarget = (node: Node): boolean => {
  const { own, target } = node.status().releases ?? {};
  return target !== undefined && target.hash !== own?.hash;
};

/** Runs all nodes until they are stopped. If one node fails, all stop. */
const runAll = async (
  options: readonly NodeOptions[],
  module: MachinesModule,
  stop: AbortController,
  output: DevOutput,
): Promise<void> => {
  const { signal } = stop;
  const running: Node[] = [];
  const started = (node: Node): void => {
    running.push(node);
    output.follow(node);
  };
  const ends = Promise.allSettled(
    options.map((each) => runService(each, module, { signal, started }).finally(() => stop.abort())),
  );
  const isReady = (): boolean => running.filter((node) => node.readiness().ready).length === options.length;
  while (!signal.aborted && !isReady()) await sleep(LOOK_EVERY_MS);
  // Until then, a machine that starts empty would begin under the old code.
  for (let looks = 0; looks < TARGET_LOOKS_MAX && !signal.aborted && running.some(hasOldTarget); looks++)
    await sleep(LOOK_EVERY_MS);
  if (!signal.aborted) await report({ kind: 'ready' });
  for (const end of await ends) if (end.status === 'rejected') throw end.reason;
};

const main = async (settings: DevSettings): Promise<void> => {
  const { folder, nodes, args, inspector } = settings;
  if (!settings.isReload) openInspector(inspector);
  const stop = new AbortController();
  let saves = true;
  let isSameCode = false;
  const isStarted = new Promise<boolean>((resolve) => {
    void whenAborted(stop.signal).then(() => resolve(false));
    process.on('message', (order: Order) => {
      if (order.kind === 'start') {
        ({ isSameCode } = order);
        return resolve(true);
      }
      ({ saves } = order);
      stop.abort();
    });
  });
  process.on('disconnect', () => stop.abort());
  const module = await Promise.race([load(settings), whenAborted(stop.signal)]);
  if (module === undefined || !(await isStarted)) return;
  openInspector(inspector);
  if (inspector !== undefined) leaveOutPauses(systemClock);

  const failures: unknown[] = [];
  // A bug in the module's own code stops the nodes in good order, so that the data are saved.
  process.on('uncaughtException', (error) => {
    failures.push(error);
    stop.abort();
  });
  const output = new DevOutput(settings.json, stop.signal);
  // Only the data of a developer's own experiments are open. A copy has the data of production.
  const access =
    module.clients.authenticate !== undefined || isCopy(folder)
      ? { 'clients.tokenFile': devSecret(folder, 'token') }
      : { 'clients.allowAnonymous': true };
  const options = nodes.map((own) =>
    optionsOf({
      args,
      // The variables of this shell may be meant for a real cluster.
      env: {},
      defaults: {
        ...devSettings(own, nodes, folder),
        ...access,
        groupCount: module.groupCount,
        adminShowsValues: !isCopy(folder),
        performEffects: !isCopy(folder),
      },
      clients: module.clients,
      writeLog: (line) => output.log(line),
    }),
  );
  const data = new DevData(settings, module, (text) => output.say(text));
  await data.prepare({ isSameCode });
  await runAll(options, module, stop, output).catch((error: unknown) => failures.push(error));
  // Saving replays the log, which would stop at every breakpoint again.
  closeInspector();
  if (saves) await data.save();
  if (failures.length > 0) throw failures[0];
};

// A terminal sends its signals to both processes. This one waits for its order, or for the end of the other.
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => {});
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
Error.stackTraceLimit = FRAMES_MAX;
await main(JSON.parse(process.argv[2] ?? '') as DevSettings).catch((error: unknown) =>
  report({ kind: 'failed', failure: failureOf(error) }),
);
// Otherwise the process would wait for the debugger to detach.
closeInspector();
// The module may have left a timer or a socket behind.
process.stdout.write('', () => process.stderr.write('', () => process.exit()));
