import type * as Yaml from 'yaml';

/** Returns the library, which the first call loads. */
export declare const yaml: () => typeof Yaml;
