/** `@gaios/machine/caller/internal`: makes the typed handles of a node or client. It runs in a browser, too. */
export { MachineHandles } from './handle/machine-handles.ts';
