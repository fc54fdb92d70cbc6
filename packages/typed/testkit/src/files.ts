/** `@gaios/testkit/files`: a file system in memory. */
export { MemoryFiles, MemoryVolume, type FileFault, type MemoryVolumeOptions } from '@gaios/testkit-base';
