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

const addressesOf = (name) => {
  if (name === 'localhost') return [PLAYED_ADDRESS];
  return net.isIP(name) === 0 ? (JSON.parse(readFileSync(PLAYED_NAMES, 'utf8'))[name] ?? []) : [name];
};

dns.lookup = (name, options, last) => {
  // `listen` passes no options.
  const callback = typeof options === 'function' ? options : last;
  const all = addressesOf(name).map((address) => ({ address, family: 4 }));
  setImmediate(() => {
    if (all.length === 0)
      callback(Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' }));
    else if (options.all) callback(null, all);
    else callback(null, all[0].address, 4);
  });
};

dns.promises.lookup = (name, options) =>
  new Promise((resolve, reject) => {
    dns.lookup(name, { all: true }, (error, all) =>
      error ? reject(error) : resolve(options?.all ? all : all[0]),
    );
  });

const listen = Reflect.get(net.Server.prototype, 'listen');
net.Server.prototype.listen = function (port, host, ...rest) {
  // The address of another pod cannot be opened.
  if (port.host?.startsWith('127.') && port.host !== PLAYED_ADDRESS) {
    const error = Object.assign(new Error(`listen EADDRNOTAVAIL ${port.host}`), { code: 'EADDRNOTAVAIL' });
    setImmediate(() => this.emit('error', error));
    return this;
  }
  if (typeof port === 'object') return listen.call(this, { ...port, host: PLAYED_ADDRESS }, host);
  return listen.call(this, port, PLAYED_ADDRESS, ...rest);
};

syncBuiltinESMExports();
