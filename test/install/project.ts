/** A user's folder outside of this repository, and the commands that run in it. */

import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { sqlite12 } from '../../scripts/workspace.mjs';
import { freePortsAt } from '../support/ports.ts';

export const root = fileURLToPath(new URL('../../', import.meta.url));

/** The blocks of one language in a Markdown file of this repository. */
export const codeBlocks = (file: string, language: string): string[] =>
  [...readFileSync(join(root, file), 'utf8').matchAll(/^```(\w*)\n(.*?)^```$/gms)]
    .filter((match) => match[1] === language)
    .map((match) => match[2] ?? '');

/** The command that checks the types of a file as a strict user does, without `skipLibCheck`. */
export const typeCheck = (file: string): string =>
  `node ${root}node_modules/typescript/bin/tsc --ignoreConfig --noEmit --strict --module nodenext --types node --typeRoots ${root}node_modules/@types ${file}`;

/**
 * What `npm test` says about this repository must not reach the user's npm, nor `gaios serve`, which refuses unknown
 * `GAIOS_*` variables. Settings of the machine must.
 */
const OF_THIS_RUN =
  /^(GAIOS_|npm_(?!config_)|npm_config_(save|package_lock_only|local_prefix|user_agent)$|INIT_CWD$|NODE_PATH$|FORCE_COLOR$|GIT_(DIR|INDEX_FILE|WORK_TREE)$)/;

export class Running {
  stdout = '';
  stderr = '';
  readonly exitCode: Promise<number | null>;
  readonly #child: ChildProcess;
  #hasEnded = false;

  constructor(command: string, cwd: string, env: NodeJS.ProcessEnv) {
    this.#child = spawn('sh', ['-ec', command], {
      cwd,
      env,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child.stdout!.on('data', (data) => (this.stdout += data));
    this.#child.stderr!.on('data', (data) => (this.stderr += data));
    this.exitCode = once(this.#child, 'close').then(([code]) => ((this.#hasEnded = true), code));
  }

  /** Resolves with the standard output as soon as it matches. */
  async prints(pattern: RegExp): Promise<string> {
    while (!pattern.test(this.stdout)) {
      if (this.#hasEnded) throw new Error(`ended without printing ${pattern}:\n${this.stdout}${this.stderr}`);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    return this.stdout;
  }

  /** Kills the shell and all that it started. */
  async kill(): Promise<void> {
    try {
      if (!this.#hasEnded) process.kill(-this.#child.pid!, 'SIGKILL');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
    await this.exitCode;
  }
}

export class Project {
  static readonly #started: Running[] = [];
  readonly folder: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(folder: string, env: NodeJS.ProcessEnv = {}) {
    this.folder = folder;
    const inherited = Object.entries(process.env).filter(([name]) => !OF_THIS_RUN.test(name));
    this.#env = { ...Object.fromEntries(inherited), ...env };
    mkdirSync(folder, { recursive: true });
  }

  static async killAll(): Promise<void> {
    await Promise.all(Project.#started.splice(0).map((each) => each.kill()));
  }

  /** A subfolder, with the same environment. */
  within(name: string): Project {
    return new Project(join(this.folder, name), this.#env);
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text);
  }

  start(command: string): Running {
    const running = new Running(command, this.folder, this.#env);
    Project.#started.push(running);
    return running;
  }

  /** Resolves with the standard output, and rejects unless the command succeeds. */
  async run(command: string): Promise<string> {
    const running = this.start(command);
    if ((await running.exitCode) !== 0)
      throw new Error(`${command} failed:\n${running.stdout}${running.stderr}`);
    return running.stdout;
  }
}

const PROGRAMS =
  'node npm npx git sh env cat chmod cp dirname install ln mkdir mv openssl readlink rm sed tar gzip uname';

/** An environment whose PATH has this Node.js and a few common programs, but no python3, make or compiler. */
export const withoutCompiler = (folder: string, node: string): NodeJS.ProcessEnv => {
  const PATH = mkdtempSync(join(folder, 'path-'));
  const searched = [dirname(node), ...process.env['PATH']!.split(delimiter)];
  for (const name of PROGRAMS.split(' ')) {
    const found = searched.map((each) => join(each, name)).find((each) => existsSync(each));
    if (found !== undefined) symlinkSync(found, join(PATH, name));
  }
  return { PATH };
};

/**
 * Offers the SQLite that this workspace has compiled for Node.js 20 as a prebuilt binary, which spares a minute.
 * Returns the environment in which the install script of better-sqlite3 finds it.
 */
export const offerCompiledSqlite = (folder: string): NodeJS.ProcessEnv => {
  const sqlite = sqlite12();
  const { version } = JSON.parse(readFileSync(join(sqlite, 'package.json'), 'utf8'));
  const { platform, arch } = process;
  const archive = join(folder, `better-sqlite3-v${version}-node-v115-${platform}-${arch}.tar.gz`);
  spawnSync('tar', ['-czf', archive, '-C', sqlite, 'build/Release/better_sqlite3.node']);
  return { npm_config_better_sqlite3_local_prebuilds: folder };
};

const MANUAL_PORT = /\b7([0-4]0[0-4]|600)\b/g;
const MANUAL_OFFSETS = [0, 100, 200, 300, 400].flatMap((first) => [0, 1, 2, 3, 4].map((at) => first + at));

/** Returns a function that moves the ports of the manual, 7000 to 7404 and 7600, to ones that are free. */
export const freePorts = async (): Promise<(text: string) => string> => {
  const base = await freePortsAt([...MANUAL_OFFSETS, 600]);
  return (text) => text.replace(MANUAL_PORT, (_, offset) => String(base + Number(offset)));
};
