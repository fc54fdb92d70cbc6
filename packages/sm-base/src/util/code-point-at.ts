/**
 * Replaces `String.prototype.codePointAt` with a function that gives the same results in every tier of V8. In Node.js 24 and 26,
 * once Maglev has compiled a call of the built-in, it reads past the end of a slice that ends within a pair of surrogates. Replicas
 * differ in what V8 has compiled, so they would fork. The flag `--no-maglev` would slow the whole program, and would leave the code
 * that is compiled already.
 */

// The replacement is defined as a method, so that it has the same name as the built-in, and cannot be called as a
// constructor.
const methods = {
  codePointAt(this: unknown, position: number): number | undefined {
    if (this === undefined || this === null)
      throw new TypeError('String.prototype.codePointAt called on null or undefined');
    const text = typeof this === 'string' ? this : ''.concat(this as string);
    const index = Number.isInteger(position) ? position : Math.trunc(position) || 0;
    if (index < 0 || index >= text.length) return undefined;
    const unit = text.charCodeAt(index);
    if ((unit & 0xfc00) !== 0xd800 || index + 1 === text.length) return unit;
    const next = text.charCodeAt(index + 1);
    return (next & 0xfc00) === 0xdc00 ? 0x10000 + ((unit & 0x3ff) << 10) + (next & 0x3ff) : unit;
  },
};

/** Installs the replacement. Call this in each thread that executes users' code, before that code runs. */
export const replaceCodePointAt = (): void =>
  // oxlint-disable-next-line typescript/unbound-method
  void Reflect.defineProperty(String.prototype, 'codePointAt', { value: methods.codePointAt });
