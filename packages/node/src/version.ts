/** The version of Gaios. `test/architecture/version.test.ts` keeps it equal to that of the manifests and the chart. */
export const version: string = '0.8.0';
