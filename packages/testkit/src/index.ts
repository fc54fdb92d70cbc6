/**
 * `@gaios/testkit-base`: deterministic ports, and conformance suites for implementations of ports. `gaios/testkit` exports all of this.
 */
export {
  checkDeterminism,
  contextAt,
  type DeterminismFacts,
  type DeterminismOptions,
} from './conformance/determinism.ts';
export { fileSystemConformance, type FileSystemFixture } from './conformance/file-system.ts';
export { MemoryFiles, MemoryVolume, type FileFault, type MemoryVolumeOptions } from './ports/memory-files.ts';
export { MemoryDisk, type CommitFault, type DamagedPart, type UnderWay } from './ports/memory-disk.ts';
export { MemoryLogStorage, type MemoryStorageOptions } from './ports/memory-storage.ts';
export {
  MemoryNetwork,
  MemoryTransport,
  type LinkBehaviour,
  type PayloadSeen,
} from './ports/memory-transport.ts';
export { SeededRandom } from './ports/seeded-random.ts';
export { stateMachineConformance, type StateMachineFixture } from './conformance/state-machine.ts';
export { storageConformance, type StorageFixture, type TestFramework } from './conformance/storage.ts';
export { TestKeys, type TestKeysOptions } from './unit/test-keys.ts';
export { transportConformance, type TransportFixture } from './conformance/transport.ts';
export { ClockView, VirtualClock, type VirtualClockOptions } from './ports/virtual-clock.ts';
