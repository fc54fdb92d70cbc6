/**
 * Loaded into each process of a played pod. It gives the process the host name and the address of its pod, and the DNS of
 * the played cluster. No name is looked up anywhere else, and nothing listens beyond loopback.
 */

import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import os from 'node:os';

const { PLAYED_HOSTNAME, PLAYED_ADDRESS, PLAYED_NAMES } = process.env;

os.hostname = () => PLAYED_HOSTNAME;

const addressOf = (name) => {
  if (name === 'localhost') return PLAYED_ADDRESS;
  return name.startsWith('127.') ? name : JSON.parse(readFileSync(PLAYED_NAMES, 'utf8'))[name];
};

dns.lookup = (name, options, last) => {
  // `listen` passes no options.
  const callback = typeof options === 'function' ? options : last;
  const address = addressOf(name);
  setImmediate(() => {
    if (address === undefined)
      callback(Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' }));
    else if (options.all) callback(null, [{ address, family: 4 }]);
    else callback(null, address, 4);
  });
};

const listen = Reflect.get(net.Server.prototype, 'listen');
net.Server.prototype.listen = function (port, host, ...rest) {
  if (typeof port === 'object') return listen.call(this, { ...port, host: PLAYED_ADDRESS }, host);
  return listen.call(this, port, PLAYED_ADDRESS, ...rest);
};

syncBuiltinESMExports();
