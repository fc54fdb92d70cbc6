/** `@gaios/autopilot/placement/internal`: pure functions that place replicas and leaders. They do not load the engine. */
export { assign, type Demand, type Site } from './assignment.ts';
export { assignLeaders } from './leaders.ts';
