/** `@gaios/testkit/file-system-conformance`: tests for a `FileSystem`. */
export { fileSystemConformance, type FileSystemFixture } from '@gaios/testkit-base';
