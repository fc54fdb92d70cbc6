/** `@gaios/testkit/storage-conformance`: tests for a `LogStorage`. */
export { storageConformance, type StorageFixture, type TestFramework } from '@gaios/testkit-base';
