/**
 * What `better-sqlite3` means in this workspace: the version that npm installs for a user of the running Node.js. A
 * lockfile could name only one version, and with both, one checkout runs on every Node.js. This is not published.
 */
module.exports =
  Number.parseInt(process.versions.node) < 22 ? require('better-sqlite3-12') : require('better-sqlite3-13');
