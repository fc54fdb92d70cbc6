/** The benchmarks compare with releases too, and share the built checkouts with these tests. */

export { buildRelease } from '../../bench/src/harness/release.ts';
