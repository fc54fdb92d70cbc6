/** What the other packages of Gaios need of this one. Any release may change it. */

export { frameworkSteps } from './framework-state.ts';
