import type { QueryContext, StateMachine } from '@gaios/sm-base';

/** Says something about a machine as of an instance. */
export type Probe = (machine: StateMachine, at: QueryContext & { readonly gid: number }) => Promise<unknown>;
