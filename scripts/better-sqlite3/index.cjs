/**
 * What `better-sqlite3` means in this workspace: the newest version that works on the running Node.js. A
 * lockfile could name only one version, and with both, one checkout runs on every Node.js. This is not published.
 */
module.exports =
  Number(process.versions.napi) < 10 ? require('better-sqlite3-12') : require('better-sqlite3-13');
