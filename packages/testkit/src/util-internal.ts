/** `@gaios/testkit-base/util/internal`: what `TestMachines` needs. It loads neither a node nor the simulator. */
export { SeededRandom } from './ports/seeded-random.ts';
export { SimViolation, violated } from './sim/checkers/violation.ts';
export { inFolder, KEEP_FILES_IN } from './sim/machine/in-folder.ts';
export { checkNames, type OptionNames } from './util/options.ts';
