/** What `gaios` needs of this package. Users get it from `gaios/engine`. */

export { FolderStateMachine } from './folder-state-machine.ts';
