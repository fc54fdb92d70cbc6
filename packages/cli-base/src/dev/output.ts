/** What the nodes of `gaios dev` print: one line for each thing that has happened, however many nodes report it. */

import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { printable } from '@gaios/sm-base';
import { MATCHED_LOG_LINES } from '@gaios/sm-base/internal';
import type { Node } from 'gaios/engine';

/** Equal lines within this time are printed once, ms. */
const REPEAT_MS = 5_000;
/** The events of the nodes say these better, or the command says them when it ends. */
const TOLD_OTHERWISE = new Set<string>([
  MATCHED_LOG_LINES.handlerFailed,
  MATCHED_LOG_LINES.stalled,
  MATCHED_LOG_LINES.nodeFailed,
]);

/** The folder with all packages of Gaios. */
const PACKAGES = fileURLToPath(new URL('../../../', import.meta.url));

const isOfGaios = (path: string): boolean =>
  path.startsWith(PACKAGES) && /^(typed\/)?[^/]+\/(dist|src)\//.test(path.slice(PACKAGES.length));

const causesOf = (error: unknown, depth = 0): Error[] =>
  error instanceof Error && depth < 8 ? [error, ...causesOf(error.cause, depth + 1)] : [];

/** Where the user's own code has thrown, such as ` (src/wallet.ts:12:5)`. Empty if it is not in the stack. */
const placeOf = (error: unknown): string => {
  for (const { stack = '' } of causesOf(error).toReversed())
    for (const [, file = '', position] of stack.matchAll(
      /^ {4}at (?:.*? \(|async )?((?:file:\/\/)?\/.*?|[^(:\n]+\.[cm]?[jt]sx?)(:\d+:\d+)\)?$/gm,
    )) {
      const path = file.startsWith('file:') ? fileURLToPath(file) : file;
      // The paths of a release are relative.
      if (!`/${path}`.includes('/node_modules/') && !isOfGaios(path))
        return ` (${relative('', path)}${position})`;
    }
  return '';
};

export const thrownLine = (error: unknown): string =>
  printable(`${error instanceof Error ? error.message : String(error)}${placeOf(error)}`);

export class DevOutput {
  readonly #isJson: boolean;
  readonly #stopping: AbortSignal;
  readonly #printedMs = new Map<string, number>();

  constructor(isJson: boolean, stopping: AbortSignal) {
    this.#isJson = isJson;
    this.#stopping = stopping;
  }

  follow(node: Node): void {
    if (this.#isJson) return;
    node.on('handlerFailed', ({ reason, error, isMistake }) => {
      // Every replica fails the same call, but a mistake may show on one node only.
      if (isMistake) this.#sayOnce(`error: ${reason}`);
      else if (node.nodeId === 1) this.say(`error: ${reason}${placeOf(error)}`);
    });
    node.on('stalled', ({ groupIdx, error, attempt }) => {
      if (attempt === 1) this.#sayOnce(`error: group ${groupIdx} is stalled: ${thrownLine(error)}`);
    });
  }

  /** Takes a line of a node's log. */
  log(line: string): void {
    // As they stop, the nodes would warn of each other.
    if (this.#stopping.aborted) return;
    if (this.#isJson) return void process.stderr.write(line);
    const { time: _time, self: _self, level, msg, ...facts } = JSON.parse(line) as Record<string, unknown>;
    if (TOLD_OTHERWISE.has(String(msg))) return;
    const parts = Object.entries(facts).map(([name, value]) => `${name}=${factText(value)}`);
    this.#sayOnce(
      `${level === 'warn' ? 'warning' : String(level)}: ${String(msg)}${parts.length === 0 ? '' : ` (${parts.join(', ')})`}`,
    );
  }

  say(text: string): void {
    process.stderr.write(
      `${printable(this.#isJson ? JSON.stringify({ level: 'info', msg: text }) : text)}\n`,
    );
  }

  #sayOnce(text: string): void {
    const nowMs = performance.now();
    for (const [each, atMs] of this.#printedMs) if (nowMs - atMs > REPEAT_MS) this.#printedMs.delete(each);
    if (this.#printedMs.has(text)) return;
    this.#printedMs.set(text, nowMs);
    this.say(text);
  }
}

/** An error is shown by its message. */
const factText = (value: unknown): string => {
  const { message } = (value ?? {}) as { readonly message?: unknown };
  return JSON.stringify(typeof message === 'string' ? message : value);
};
