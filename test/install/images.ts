/**
 * Builds and runs images with Buildah, which needs root but no container engine. Nothing is pulled: the base images are
 * stand-ins, which are made from a local Node.js. A container is a chroot, and so shares this computer's network.
 */

import { cpSync, existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Project, type Running } from './project.ts';

/** What the Dockerfiles name after FROM. */
const BASES = ['node:26-trixie', 'node:26-trixie-slim'];
/** All that a stand-in has besides Node.js. So neither stage may need git or a compiler. */
const PROGRAMS = 'sh env cat chmod cp dirname id install ln ls mkdir mv readlink rm sed uname';
/** What Debian's images have for native programs and addons, even if this Node.js does not use it, or has its own copy. */
const LIBRARIES = 'libdl.so.2 libgcc_s.so.1 libm.so.6 libpthread.so.0 librt.so.1 libstdc++.so.6 libutil.so.1';
/** The variables by which npm and pnpm trust this computer's registry. */
const CERTIFICATES = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE'];

const quoted = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;

const variables = (env: Readonly<Record<string, string | undefined>>): string =>
  Object.entries(env)
    .flatMap(([name, value]) => (value === undefined ? [] : `--env ${quoted(`${name}=${value}`)}`))
    .join(' ');

export class Images {
  readonly #folder: Project;
  readonly #buildah: string;
  /** The flags that give a build this computer's settings and cache of npm. */
  #mounts = '';

  private constructor(folder: string) {
    this.#folder = new Project(folder, { TMPDIR: folder });
    // Only the driver `vfs` works on every file system.
    this.#buildah = `buildah --root ${folder}/storage --runroot ${folder}/run --storage-driver vfs`;
  }

  /** All images and containers stay in `folder`. `node` is the path of the program for the stand-ins. */
  static async in(folder: string, node: string): Promise<Images> {
    const images = new Images(folder);
    await images.#makeBases(node);
    return images;
  }

  /** Runs a line that begins with `docker build` in the folder `context`. Resolves with the tag. */
  async build(line: string, context: string): Promise<string> {
    const bud = `${this.#buildah} bud --isolation chroot --pull-never ${this.#mounts}`;
    await this.#folder.run(`cd ${quoted(context)}\n${line.replace('docker build', bud)}`);
    return / -t (\S+)/.exec(line)![1];
  }

  /** A new container of the image, with an empty volume. */
  async container(tag: string, env: Readonly<Record<string, string>> = {}): Promise<Container> {
    const name = await this.#ask(`from --pull-never ${tag}`);
    const { Entrypoint, Cmd } = JSON.parse(await this.#ask(`inspect ${name}`)).OCIv1.config;
    const exec = (words: readonly string[]): Running =>
      this.#folder.start(
        `exec ${this.#buildah} run --isolation chroot ${variables(env)} ${name} -- ${words.map(quoted).join(' ')}`,
      );
    return {
      tag,
      exec,
      // `buildah run` applies the image's user, variables and volumes, but not its command. Nor does it pass on signals.
      start: (args = Cmd) => exec(['sh', '-c', 'echo $$ >/tmp/pid; exec "$@"', 'sh', ...Entrypoint, ...args]),
      stop: async () => void (await exec(['sh', '-c', 'kill $(cat /tmp/pid)']).exitCode),
    };
  }

  async #ask(command: string): Promise<string> {
    return (await this.#folder.run(`${this.#buildah} ${command}`)).trim();
  }

  async #makeBases(node: string): Promise<void> {
    const lines = async (command: string): Promise<string[]> =>
      (await this.#folder.run(command)).trim().split('\n');
    const name = await this.#ask('from scratch');
    const root = await this.#ask(`mount ${name}`);
    const copy = (from: string, to = from): void =>
      cpSync(realpathSync(from), join(root, to), { recursive: true, verbatimSymlinks: true });

    const programs = await lines(`for each in ${PROGRAMS}; do command -v $each; done`);
    for (const program of programs) copy(program, join('/bin', basename(program)));
    const libraries = await lines(
      `ldd ${[node, ...programs].join(' ')} | grep -o '/[^ ]* (' | tr -d ' (' | sort -u`,
    );
    const system = dirname(libraries.find((each) => each.endsWith('/libc.so.6'))!);
    for (const library of [...libraries, ...LIBRARIES.split(' ').map((each) => join(system, each))])
      copy(library);
    // Node.js may find its libraries relative to its own path, so it keeps that path.
    const npm = dirname(dirname(realpathSync(join(dirname(node), 'npm'))));
    copy(node);
    copy(npm, '/usr/local/lib/node_modules/npm');
    mkdirSync(join(root, 'etc'), { recursive: true });
    writeFileSync(
      join(root, 'etc/passwd'),
      'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n',
    );
    writeFileSync(join(root, 'etc/group'), 'root:x:0:\nnode:x:1000:\n');
    await this.#folder.run(`cd ${root}
      mkdir -p root tmp usr/bin usr/local/bin
      chmod -R a+rX . && chmod 1777 tmp
      install -d -o 1000 -g 1000 home/node
      ln -s /bin/env usr/bin/env
      test -e usr/local/bin/node || ln -s ${node} usr/local/bin/node
      for each in npm npx; do ln -s ../lib/node_modules/npm/bin/$each-cli.js usr/local/bin/$each; done`);

    const setting = async (key: string): Promise<string> => (await lines(`npm config get ${key}`))[0];
    const certificates = Object.fromEntries(CERTIFICATES.map((each) => [each, process.env[each]]));
    for (const path of ['/etc/ssl/certs/ca-certificates.crt', ...Object.values(certificates)])
      if (path !== undefined && existsSync(path)) copy(path);
    const env = {
      PATH: '/usr/local/bin:/usr/bin:/bin',
      npm_config_registry: await setting('registry'),
      npm_config_audit: 'false',
      ...certificates,
    };
    const [settings, cache] = [await setting('userconfig'), await setting('cache')];
    mkdirSync(cache, { recursive: true });
    this.#mounts = `-v ${cache}:/root/.npm${existsSync(settings) ? ` -v ${settings}:/root/.npmrc:ro` : ''}`;
    await this.#ask(`config ${variables(env)} ${name}`);
    await this.#ask(`commit --rm --quiet ${name} ${BASES[0]}`);
    await this.#ask(`tag ${BASES.join(' ')}`);
  }
}

export interface Container {
  readonly tag: string;
  /** Starts the image's entry point, by default with the image's own arguments. */
  start(args?: readonly string[]): Running;
  /** Sends SIGTERM to what `start` has started last. */
  stop(): Promise<void>;
  /** Starts any program, like `docker exec`. */
  exec(words: readonly string[]): Running;
}
