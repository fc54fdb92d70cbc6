/** Encrypts and decrypts in the format of age. The library is loaded only when it is used. */

import type * as Age from 'age-encryption';
import { systemClock } from '@gaios/engine/internal';
import { GaiosError, printable } from '@gaios/sm-base';

/** Encrypting this much takes a few milliseconds. Then the event loop gets a turn. */
const SLICE_BYTES = 256 * 1024;
/**
 * The type of a stanza that names a public key, and wraps nothing. Other readers ignore it. Without it, a wrong key and
 * a damaged header would look alike, and nobody could tell which key an old file needs.
 */
const NAME_STANZA = 'gaios-recipient';

/** A key for X25519 is named in full, and a post-quantum key by its beginning. */
const nameOf = (publicKey: string): string => publicKey.slice(0, 62);

/** It is not exported, because the types of the library need those of the DOM, which a user may not have. */
const loadAge = (): Promise<typeof Age> => import('age-encryption');

/** Begins to load the library. If that fails, its first use reports the error. */
export const preloadAge = (): void => {
  loadAge().catch(() => {});
};

export const isAge = (head: Buffer): boolean => head.toString('latin1', 0, 19) === 'age-encryption.org/';

/** The public keys that are not named in the header of a file. A file in plain text names none. */
export const keysMissingFrom = async (
  file: AsyncIterable<Uint8Array>,
  publicKeys: readonly string[],
): Promise<string[]> => {
  let head = Buffer.alloc(0);
  for await (const piece of file) {
    head = Buffer.concat([head, piece]);
    if (head.length >= SLICE_BYTES || head.includes('\n--- ')) break;
  }
  return publicKeys.filter((key) => !isAge(head) || !head.includes(`\n-> ${NAME_STANZA} ${nameOf(key)}\n`));
};

/** Encrypts what `fill` writes. `take` is called at the first write, and reads the result. */
export const encrypt = async <T>(
  publicKeys: readonly string[],
  fill: (write: (bytes: Uint8Array) => Promise<void>) => Promise<T>,
  take: (encrypted: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<T> => {
  const { Encrypter, Stanza } = await loadAge();
  const encrypter = new Encrypter();
  for (const key of publicKeys) encrypter.addRecipient(key);
  encrypter.addRecipient({
    wrapFileKey: () => publicKeys.map((key) => new Stanza([NAME_STANZA, nameOf(key)], new Uint8Array(0))),
  });
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const encrypted = ((await encrypter.encrypt(readable)) as ReadableStream<Uint8Array>).getReader();
  const plain = writable.getWriter();
  let taken: Promise<void> | undefined;
  const begin = (): Promise<void> => {
    const next = (): Promise<IteratorResult<Uint8Array, unknown>> => encrypted.read();
    const taking = take({ [Symbol.asyncIterator]: () => ({ next }) });
    // This makes the pending write fail with the same error.
    taking.catch((error: unknown) => encrypted.cancel(error)).catch(() => {});
    return taking;
  };
  let sinceTurn = 0;
  try {
    const result = await fill(async (bytes) => {
      taken ??= begin();
      for (let at = 0; at < bytes.length; at += SLICE_BYTES) {
        const slice = bytes.subarray(at, at + SLICE_BYTES);
        await plain.write(slice);
        if ((sinceTurn += slice.length) < SLICE_BYTES) continue;
        sinceTurn = 0;
        await new Promise<void>((resolve) => systemClock.defer(resolve));
      }
    });
    // If closing fails, `take` has the reason.
    await Promise.all([(taken ??= begin()), plain.close().catch(() => {})]);
    return result;
  } catch (error) {
    // An aborted file lacks its last chunk, so no reader takes it for a whole one.
    await Promise.allSettled([plain.abort(error), taken]);
    throw error;
  }
};

/** No key has opened the header. `names` are the public keys that it names. */
class Unopened extends Error {
  readonly names: readonly string[];

  constructor(names: readonly string[]) {
    super('its header does not open with the key that it names');
    this.names = names;
  }
}

/** The private keys that a command was given. There may be none. */
export class PrivateKeys {
  readonly #keys: readonly string[];
  #decrypter: Promise<Age.Decrypter> | undefined;

  constructor(keys: readonly string[] = []) {
    this.#keys = keys;
  }

  /**
   * Yields only bytes that are authentic. A file that was cut off throws after the last of them. `what` names the file.
   * @throws GaiosError CHECKPOINT_ENCRYPTED, CHECKPOINT_DAMAGED, and the GaiosErrors of `input`
   */
  async *decrypt(
    what: string,
    input: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): AsyncGenerator<Uint8Array> {
    const decrypter = await (this.#decrypter ??= this.#newDecrypter());
    try {
      yield* (await decrypter.decrypt(ReadableStream.from(input))) as ReadableStream<Uint8Array>;
    } catch (cause) {
      if (cause instanceof GaiosError) throw cause;
      if (cause instanceof Unopened && !(await this.#hasOneOf(cause.names))) throw this.#lacking(what, cause);
      const why = printable((cause as Error).message.slice(0, 100));
      throw new GaiosError('CHECKPOINT_DAMAGED', `${what} was cut off, or is damaged: ${why}`, { cause });
    }
  }

  async #newDecrypter(): Promise<Age.Decrypter> {
    const decrypter = new (await loadAge()).Decrypter();
    for (const key of this.#keys) decrypter.addIdentity(key);
    // It is asked only if no key fits.
    decrypter.addIdentity({
      unwrapFileKey: (stanzas: readonly Age.Stanza[]) => {
        throw new Unopened(
          stanzas.flatMap(({ args: [type, name = ''] }) => (type === NAME_STANZA ? name : [])),
        );
      },
    });
    return decrypter;
  }

  async #hasOneOf(names: readonly string[]): Promise<boolean> {
    const { identityToRecipient } = await loadAge();
    const own = await Promise.all(this.#keys.map((key) => identityToRecipient(key)));
    return own.some((key) => names.includes(nameOf(key)));
  }

  #lacking(what: string, { names }: Unopened): GaiosError {
    const to = names.length === 0 ? '' : ` to ${names.join(' and ')}`;
    const wrong = this.#keys.length === 0 ? '' : ', and none of the given keys fits';
    const advice = `give the file with ${names.length > 1 ? 'one of these private keys' : 'its private key'} to --decrypt-with`;
    return new GaiosError('CHECKPOINT_ENCRYPTED', `${what} is encrypted${to}${wrong}: ${advice}`, {
      facts: { encryptedTo: names },
    });
  }
}

/** Whether a file is encrypted, and the reader lacks the key. */
export const lacksKey = (error: unknown): error is GaiosError =>
  error instanceof GaiosError && error.code === 'CHECKPOINT_ENCRYPTED';
