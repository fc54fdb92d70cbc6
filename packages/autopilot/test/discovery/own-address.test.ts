/** Where a node listens, and what it advertises, on a computer with several interfaces. */

import { expect, test } from '@jest/globals';
import { GaiosError, parseAddress } from '@gaios/sm-base';
import { SeededRandom } from '../../../testkit/src/ports/seeded-random.ts';
import { VirtualClock } from '../../../testkit/src/ports/virtual-clock.ts';
import { Discovery } from '../../src/discovery/discovery.ts';
import { OwnAddress } from '../../src/discovery/own-address.ts';

const INTERFACES = ['192.168.1.2', '10.0.0.1', '10.0.0.9', 'fdaa::1'];
const IPV4 = { app: ['10.0.0.2', '10.0.0.1'] };
const IPV6 = { app: ['fdaa::2', 'fdaa::1'] };
const DEBIAN = { discover: ['a:7100', 'b:7100'], dns: { a: ['127.0.1.1'], b: ['10.0.0.2'] } };

/** The port 31000 of 10.5.0.1 is forwarded to this computer. */
const computer = ({ dns = {}, recorded, discover = 'app:7100', hasIpv6 = true, ...options }) => {
  const clock = new VirtualClock();
  const ipOf = (address) => dns[parseAddress(address).host]?.[0] ?? parseAddress(address).host;
  const isHere = (ip) => ip.startsWith('127.') || INTERFACES.includes(ip);
  let bound, answer;
  const network = {
    resolve: (host) =>
      dns[host] ? Promise.resolve(dns[host]) : Promise.reject(new Error(`${host} is unknown to DNS`)),
    resolveSrv: (name) => Promise.resolve(dns[name]),
    isOwn: (ip) => INTERFACES.includes(ip),
    sourceFor: (ip) => Promise.resolve({ 10: '10.0.0.1', 12: '127.0.0.1', fd: 'fdaa::1' }[ip.slice(0, 2)]),
    listen: (address, answers) => {
      if (!isHere(ipOf(address)) && !['0.0.0.0', hasIpv6 && '::'].includes(ipOf(address)))
        return Promise.reject(
          new GaiosError('TRANSPORT_ADDRESS', 'not here', { facts: { code: 'EADDRNOTAVAIL' } }),
        );
      [bound, answer] = [address, answers];
      return Promise.resolve();
    },
    ask: (address, question) =>
      isHere(ipOf(address)) || address === '10.5.0.1:31000'
        ? Promise.resolve(answer(question))
        : Promise.reject(new Error('silent')),
  };
  const discovery = new Discovery(discover, { network, clock, random: new SeededRandom(1) }, 5_000);
  const own = new OwnAddress(
    discovery,
    { discover, network, ...options },
    recorded && { own: recorded, others: ['10.0.0.2:7100'] },
  );
  /** Gives why the node waits, or where it listens and what it advertises. */
  const lookUp = async (records = dns) => {
    dns = records;
    await clock.advance(5_000);
    await discovery.lookup.refresh('urgent');
    const why = bound === undefined ? await own.whyUnknown() : undefined;
    if (why === undefined) await (bound === undefined ? own.listen() : own.update());
    return why ?? `${bound} ${own.advertised}`;
  };
  return { own, discovery, lookUp };
};

test.each([
  ['a discovered interface', { dns: IPV4 }, '10.0.0.1:7100 10.0.0.1:7100'],
  ['a node that DNS lacks', { dns: { app: ['fdaa::2'] } }, '[::]:7100 [fdaa::1]:7100'],
  ['Debian', DEBIAN, '0.0.0.0:7100 a:7100'],
  ['Debian with listenAddress', { ...DEBIAN, listenAddress: '0.0.0.0:7100' }, '0.0.0.0:7100 a:7100'],
  ['Debian with address', { ...DEBIAN, address: 'a:7100' }, '0.0.0.0:7100 a:7100'],
  [
    'Debian without DNS',
    { ...DEBIAN, dns: { a: ['127.0.1.1'] } },
    'DNS does not know the names in `discover`',
  ],
  [
    'a member on Debian without DNS',
    { ...DEBIAN, dns: { a: ['127.0.1.1'] }, recorded: 'a:7100' },
    '[::]:7100 a:7100',
  ],
  ['loopback on record', { ...DEBIAN, recorded: '127.0.0.1:7100' }, '0.0.0.0:7100 a:7100'],
  [
    'loopback beside another computer',
    { discover: ['127.0.0.1:7100', '10.0.0.2:7100'] },
    '0.0.0.0:7100 10.0.0.1:7100',
  ],
  [
    'only loopback',
    { discover: ['127.0.0.1:1', '127.0.0.1:2'], recorded: '127.0.0.1:2' },
    '127.0.0.1:2 127.0.0.1:2',
  ],
  [
    'no route',
    { discover: '198.51.100.1:7100' },
    'this computer has no route to 198.51.100.1, which `discover` names',
  ],
  ['a member without DNS', { recorded: '10.0.0.9:7100' }, '[::]:7100 10.0.0.9:7100'],
  ['the same without IPv6', { recorded: '10.0.0.9:7100', hasIpv6: false }, '0.0.0.0:7100 10.0.0.9:7100'],
  ['the same with a name in address', { recorded: 'a:7100', address: 'a:7100' }, '[::]:7100 a:7100'],
  ['a moved member without DNS', { recorded: '10.0.0.7:7100' }, '[::]:7100 10.0.0.1:7100'],
  ['a member whose address was taken', { recorded: 'gone.invalid:3' }, '[::]:7100 10.0.0.1:7100'],
  ['a wrong address on record', { dns: IPV4, recorded: '192.168.1.2:7100' }, '10.0.0.1:7100 10.0.0.1:7100'],
  ['a name on record', { dns: { ...IPV4, a: ['10.0.0.1'] }, recorded: 'a:7100' }, '10.0.0.1:7100 a:7100'],
  [
    'a name that leads elsewhere',
    { dns: { ...IPV4, a: ['10.0.0.2'] }, recorded: 'a:7100' },
    '10.0.0.1:7100 10.0.0.1:7100',
  ],
])('%s', async (_, given, expected) => {
  expect(await computer(given).lookUp()).toBe(expected);
});

test('an empty node waits for a first answer', async () => {
  const { lookUp } = computer({});
  expect(await lookUp()).toBe('`discover` gives no addresses: app is unknown to DNS');
  expect(await lookUp(IPV6)).toBe('[fdaa::1]:7100 [fdaa::1]:7100');
});

test('a member corrects its address when DNS returns, and keeps it when DNS leaves it out', async () => {
  const { lookUp } = computer({ recorded: '192.168.1.2:7100' });
  expect(await lookUp()).toBe('[::]:7100 192.168.1.2:7100');
  expect(await lookUp({ app: ['10.0.0.2', '10.0.0.9'] })).toBe('[::]:7100 10.0.0.9:7100');
  expect(await lookUp({ app: ['10.0.0.2'] })).toBe('[::]:7100 10.0.0.9:7100');
});

test.each([
  ['dnssrv+app', '10.5.0.1:31000'],
  // That may be a load balancer.
  ['10.5.0.1:31000', '10.0.0.1:7100'],
])('a node that reaches itself through %s advertises %s', async (discover, advertised) => {
  const { lookUp, discovery } = computer({
    discover,
    dns: { app: ['10.5.0.1:31000'] },
    listenAddress: '0.0.0.0:7100',
  });
  await lookUp();
  await discovery.ask('10.5.0.1:31000', { token: discovery.token, address: 'any:1' });
  expect(await lookUp()).toBe(`0.0.0.0:7100 ${advertised}`);
});

test('the options are obeyed, and a node says what is wrong with them', async () => {
  await expect(computer({ dns: IPV4, address: '10.5.0.1:7100' }).lookUp()).rejects.toThrow(
    'also set `listenAddress`, such as 0.0.0.0:7100',
  );
  const { lookUp, own } = computer({ ...DEBIAN, listenAddress: 'a:7100' });
  expect(await lookUp()).toBe('a:7100 a:7100');
  expect(own.problem).toContain('listens only on loopback (127.0.1.1)');
});
