// Starts a worker thread from its TypeScript source; only used under the condition @gaios/source.
import { register } from 'tsx/esm/api';

register();
await import(new URL('../src/thread-main.ts', import.meta.url).href);
