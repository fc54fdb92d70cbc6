/**
 * Reads the option `tls`, and reloads its files when they change. It polls the files and compares their contents. File
 * system events would miss the symbolic links that Kubernetes swaps, and modification times would miss a copy that
 * preserves them.
 */

import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { cleanPem, GaiosError, type Clock, type Timer } from '@gaios/sm-base';
import { invalidOptions, type Violation } from '@gaios/sm-base/internal';
import type { TlsSource } from './tls-source.ts';
import { checkUsable } from './pem.ts';
import type { TlsFiles, TlsOptions } from './types.ts';

const POLL_MS = 1_000;
const FIELDS = ['ca', 'cert', 'key'] as const;

type Paths = Readonly<Record<keyof TlsOptions, string>>;
export type Log = (level: 'info' | 'warn', message: string) => void;
/** One reading of the gauge for failed reloads, in the same form as the engine's own gauges. */
export type Reading = readonly [
  name: 'gaios_certificate_reload_failing',
  value: number,
  labels: { readonly port: string },
];

export class TlsReloader implements TlsSource {
  readonly #paths: Paths | undefined;
  readonly #clock: Pick<Clock, 'setTimer'>;
  readonly #check: (next: TlsOptions) => Promise<void> | void;
  readonly #listeners: ((tls: TlsOptions) => void)[] = [];
  #current: TlsOptions;
  /** What the last poll found. */
  #seen: TlsOptions | Error | undefined;
  #notice: string | undefined;
  #timer: Timer | undefined;
  #isStopped = false;

  /**
   * @param check is called with reloaded certificates that are usable, and throws if they must not replace the current
   * ones
   * @throws GaiosError INVALID_OPTIONS if the certificates or the key cannot be read or used
   */
  constructor(
    tls: TlsOptions | TlsFiles,
    clock: Pick<Clock, 'setTimer'>,
    check: (next: TlsOptions) => Promise<void> | void = () => {},
  ) {
    this.#clock = clock;
    this.#check = check;
    if (isFiles(tls)) {
      const paths = byField((field) => resolve(tls[`${field}File`]));
      this.#paths = paths;
      this.#current = byField((field) => cleanPem(readAtStart(field, paths[field])));
    } else {
      this.#current = byField((field) => cleanPem(tls[field]));
    }
    checkUsable(this.#current);
  }

  get current(): TlsOptions {
    return this.#current;
  }

  get hasFiles(): boolean {
    return this.#paths !== undefined;
  }

  /**
   * The message that says why the files on disk could not be reloaded. Undefined while the files are the ones in use.
   */
  get notice(): string | undefined {
    return this.#notice;
  }

  gauges(port: 'peers' | 'clients'): Reading[] {
    return this.hasFiles
      ? [['gaios_certificate_reload_failing', Number(this.#notice !== undefined), { port }]]
      : [];
  }

  onChange(listener: (tls: TlsOptions) => void): void {
    this.#listeners.push(listener);
  }

  watch(log: Log): void {
    const paths = this.#paths;
    if (paths === undefined || this.#isStopped) return;
    this.#timer = this.#clock.setTimer(POLL_MS, () => void this.#poll(paths, log));
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  async #poll(paths: Paths, log: Log): Promise<void> {
    const found = await readAll(paths).catch((error: Error) => error);
    if (this.#isStopped) return;
    // Act only if two polls in a row find the same contents. A half-written bundle can look valid, but lack an
    // authority.
    if (isSame(found, this.#seen)) await this.#consider(found, log);
    this.#seen = found;
    this.watch(log);
  }

  async #consider(found: TlsOptions | Error, log: Log): Promise<void> {
    try {
      if ('message' in found) throw found;
      if (!isSame(found, this.#current)) await this.#take(found, log);
      this.#notice = undefined;
    } catch (error) {
      const notice = `the TLS files were not reloaded, and the previous files stay in use: ${causeOf(error)}`;
      if (notice !== this.#notice) log('warn', notice);
      this.#notice = notice;
    }
  }

  async #take(next: TlsOptions, log: Log): Promise<void> {
    checkUsable(next);
    await this.#check(next);
    this.#current = next;
    for (const listener of this.#listeners) listener(next);
    log('info', 'the TLS files were reloaded');
  }
}

const causeOf = (error: unknown): string => {
  const violations = error instanceof GaiosError ? (error.facts['violations'] as Violation[]) : undefined;
  return (
    violations?.map(({ option, problem }) => `${option}: ${problem}`).join('; ') ?? (error as Error).message
  );
};

const isFiles = (tls: TlsOptions | TlsFiles): tls is TlsFiles => 'caFile' in tls && tls.caFile !== undefined;

const byField = (make: (field: keyof TlsOptions) => string): Paths => ({
  ca: make('ca'),
  cert: make('cert'),
  key: make('key'),
});

const readAtStart = (field: keyof TlsOptions, path: string): Buffer => {
  try {
    return readFileSync(path);
  } catch (error) {
    const problem = `cannot be read: ${(error as Error).message}`;
    throw invalidOptions([{ option: `tls.${field}File`, value: path, problem }]);
  }
};

/** Reads the three files asynchronously, since a network file system that hangs must not block the node. */
const readAll = async ({ ca, cert, key }: Paths): Promise<TlsOptions> => ({
  ca: cleanPem(await readFile(ca)),
  cert: cleanPem(await readFile(cert)),
  key: cleanPem(await readFile(key)),
});

const isSame = (one: TlsOptions | Error, other: TlsOptions | Error | undefined): boolean => {
  if ('message' in one) return other !== undefined && 'message' in other;
  return other !== undefined && 'ca' in other && FIELDS.every((field) => one[field] === other[field]);
};
