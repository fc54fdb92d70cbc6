/** The names of the platform's globals. The process's global object cannot tell them, since libraries add to it. */

import { runInNewContext } from 'node:vm';

let ofEngine: readonly string[] | undefined;

/** The built-ins of JavaScript, such as `Map` and `JSON`. */
export const builtInNames = (): readonly string[] =>
  (ofEngine ??= (runInNewContext('Object.getOwnPropertyNames(this)') as string[]).filter(
    (name) => !['console', 'globalThis'].includes(name),
  ));

/** What Node.js adds. A version of Node.js may lack some. Another name needs another API level. */
export const NODE_GLOBALS: readonly string[] = `AbortController AbortSignal Blob BroadcastChannel Buffer
  ByteLengthQueuingStrategy CloseEvent CompressionStream CountQueuingStrategy Crypto CryptoKey CustomEvent DOMException
  DecompressionStream ErrorEvent Event EventTarget File FormData Headers MessageChannel MessageEvent MessagePort Navigator
  Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver PerformanceObserverEntryList
  PerformanceResourceTiming ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
  ReadableStreamDefaultController ReadableStreamDefaultReader Request Response SubtleCrypto TextDecoder TextDecoderStream
  TextEncoder TextEncoderStream TransformStream TransformStreamDefaultController URL URLPattern URLSearchParams WebSocket
  WritableStream WritableStreamDefaultController WritableStreamDefaultWriter atob btoa clearImmediate clearInterval
  clearTimeout console crypto fetch navigator performance queueMicrotask setImmediate setInterval setTimeout
  structuredClone`.split(/\s+/);
