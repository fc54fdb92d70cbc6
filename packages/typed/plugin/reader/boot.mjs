// Starts a reader from its TypeScript source; only used under the condition @gaios/source.
import { register } from 'tsx/esm/api';

register();
await import(new URL('../src/reader-main.ts', import.meta.url).href);
