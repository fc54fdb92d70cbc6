/** `@gaios/recipes/internal`: for the other packages of Gaios. It may change in any release. */
export { packedValues } from './machines/packed-values.ts';
