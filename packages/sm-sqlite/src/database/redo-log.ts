/** The statements that have changed an open transaction, in memory. Running them again restores it after a rollback. */

import { types } from 'node:util';

import { REDO_BYTES_MAX, REDO_BYTES_PER_STATEMENT } from '../base/settings.ts';

export type Redo = (parameters: readonly unknown[]) => unknown;

export class RedoLog {
  #statements: { readonly redo: Redo; readonly parameters: readonly unknown[] }[] = [];
  #bytes = 0;

  get length(): number {
    return this.#statements.length;
  }

  /** Call this after the statement has succeeded. False if the log cannot take it, and so is incomplete from here on. */
  add(redo: Redo, parameters: readonly unknown[]): boolean {
    this.#bytes += REDO_BYTES_PER_STATEMENT;
    this.#statements.push({ redo, parameters: parameters.map(this.#copy) });
    return this.#bytes <= REDO_BYTES_MAX;
  }

  replay(): void {
    for (const { redo, parameters } of this.#statements) redo(parameters);
  }

  truncate(length: number): void {
    this.#statements.length = Math.min(length, this.length);
  }

  clear(): void {
    this.#statements = [];
    this.#bytes = 0;
  }

  /**
   * A handler may change a buffer, an array or an object after its statement. The copy must not call a getter or a proxy,
   * since other replicas may make no copy.
   */
  readonly #copy = (parameter: unknown): unknown => {
    if (typeof parameter !== 'object' || parameter === null || ArrayBuffer.isView(parameter))
      return this.#copyValue(parameter);
    if (types.isProxy(parameter)) return this.#overflow();
    if (Array.isArray(parameter)) {
      const copy: unknown[] = [];
      while (copy.length < parameter.length) copy.push(this.#copyProperty(parameter, copy.length));
      return copy;
    }
    const copy = Object.create(null) as Record<string, unknown>;
    for (const name of Object.getOwnPropertyNames(parameter))
      copy[name] = this.#copyProperty(parameter, name);
    return copy;
  };

  #copyProperty(owner: object, key: string | number): unknown {
    const property = Object.getOwnPropertyDescriptor(owner, key) ?? {};
    return 'value' in property ? this.#copyValue(property.value) : this.#overflow();
  }

  /** better-sqlite3 binds any typed array as a blob. It binds no other object, so the statement has not used such a one. */
  #copyValue(value: unknown): unknown {
    if (typeof value === 'string') this.#bytes += value.length;
    if (!ArrayBuffer.isView(value)) return typeof value === 'object' ? null : value;
    this.#bytes += value.byteLength;
    if (this.#bytes > REDO_BYTES_MAX) return null;
    return Buffer.from(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  }

  #overflow(): null {
    this.#bytes = Infinity;
    return null;
  }
}
