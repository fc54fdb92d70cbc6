/**
 * Reads the option `tls`, and follows its files. They are polled by content: events of the file system miss the symbolic
 * links that Kubernetes swaps, and times of modification miss a copy that keeps them.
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
/** The present value of the gauge, in the form in which the engine reads its own. */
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
   * @param check throws if new material, though usable, is not to replace the current one
   * @throws GaiosError INVALID_OPTIONS if the material cannot be read or used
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

  /** Why the files are not what is in use, for as long as that is so. */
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
    // Only what two polls agree on counts. A bundle that is half written can look whole, and lack an authority.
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

/** Not synchronous, since a network file system that hangs must not stop the node. */
const readAll = async ({ ca, cert, key }: Paths): Promise<TlsOptions> => ({
  ca: cleanPem(await readFile(ca)),
  cert: cleanPem(await readFile(cert)),
  key: cleanPem(await readFile(key)),
});

const isSame = (one: TlsOptions | Error, other: TlsOptions | Error | undefined): boolean => {
  if ('message' in one) return other !== undefined && 'message' in other;
  return other !== undefined && 'ca' in other && FIELDS.every((field) => one[field] === other[field]);
};
