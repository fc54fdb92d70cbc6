/** Replays Dockerfiles in a folder, without a container engine. The paths /app and /data are moved below that folder. */

import { mkdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Project, type Running } from './project.ts';

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

export class Image {
  readonly #root: string;
  readonly #env: NodeJS.ProcessEnv;
  #workdir: string;
  #entrypoint: string[] = [];
  #command: string[] = [];
  #user = 'root';

  constructor(root: string, env: NodeJS.ProcessEnv) {
    this.#root = root;
    this.#workdir = root;
    this.#env = { PATH: process.env['PATH'], ...env };
    mkdirSync(this.path('/data'), { recursive: true });
  }

  path(text: string): string {
    return text.replaceAll(/(?<![\w/.])\/(app|data)\b/g, `${this.#root}/$1`);
  }

  /** All stages share the folder, so `COPY --from` has nothing to do. */
  async build(dockerfile: string, context: string): Promise<void> {
    for (const line of dockerfile.replaceAll('\\\n', '').split('\n')) {
      const [, instruction, rest = ''] = /^([A-Z]+) (.*)/.exec(line) ?? [];
      const words = this.path(rest).split(' ');
      if (instruction === 'RUN') {
        // All files of the image belong to root.
        if (this.#user !== 'root') throw new Error(`user ${this.#user} cannot write: ${line}`);
        // Only root may give a folder away.
        const command = rest.replace('-o 1000 -g 1000', '');
        await new Project(this.#workdir, this.#env).run(this.path(command));
      } else if (instruction === 'COPY' && !rest.startsWith('--from=')) {
        const target = resolve(this.#workdir, words.pop()!);
        mkdirSync(target, { recursive: true });
        // Docker copies the contents of a folder, and not the folder itself.
        const sources = words.map((name) => (isFolder(join(context, name)) ? `${name}/.` : name));
        await new Project(context).run(`cp -R ${sources.join(' ')} ${target}`);
      } else if (instruction === 'ENV') {
        for (const [name, value] of words.map((word) => word.split('=')))
          this.#env[name] = value.replace(/\$(\w+)/, (_, other: string) => this.#env[other] ?? '');
      } else if (instruction === 'WORKDIR') this.#workdir = join(this.#root, rest);
      else if (instruction === 'USER') this.#user = rest;
      else if (instruction === 'ENTRYPOINT') this.#entrypoint = JSON.parse(rest);
      else if (instruction === 'CMD') this.#command = JSON.parse(rest);
      else if (instruction !== undefined && !['FROM', 'ARG', 'COPY', 'VOLUME'].includes(instruction))
        throw new Error(`the test cannot replay: ${line}`);
    }
  }

  run(env: NodeJS.ProcessEnv, args: readonly string[] = []): Running {
    const command = [...this.#entrypoint, ...(args.length > 0 ? args : this.#command)].join(' ');
    const moved = Object.entries(env).map(([name, value = '']) => [name, this.path(value)]);
    return new Project(this.#workdir, { ...this.#env, ...Object.fromEntries(moved) }).start(
      this.path(command),
    );
  }
}
