/** For the other packages of Gaios. It may change in any release. */

export { checkAddonVersion } from './base/addon-version.ts';
