/**
 * What Kubernetes is to a Deployment, for a process that has a network and a mount namespace of its own. Each replica gets
 * a network namespace, a new IP address and an empty folder. The system's resolver asks a DNS server of this process.
 */
import { execFileSync, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const GATEWAY = '10.0.0.1';
/** `app.test.` in a DNS message. */
const NAME = Buffer.from('\x03app\x04test\x00');
const [HEADER_BYTES, TYPE_A, NAME_ERROR] = [12, 1, 3];

/** RFC 1035 section 4.1. */
const answerTo = (query, ips) => {
  const end = query.indexOf(0, HEADER_BYTES) + 1;
  const isKnown = query.subarray(HEADER_BYTES, end).equals(NAME);
  const found = isKnown && query.readUInt16BE(end) === TYPE_A ? ips : [];
  const header = [
    query[0],
    query[1],
    0x85,
    isKnown ? 0x80 : 0x80 + NAME_ERROR,
    0,
    1,
    0,
    found.length,
    0,
    0,
    0,
    0,
  ];
  const records = found.flatMap((ip) => [
    0xc0,
    HEADER_BYTES,
    0,
    TYPE_A,
    0,
    1,
    0,
    0,
    0,
    0,
    0,
    4,
    ...ip.split('.').map(Number),
  ]);
  return Buffer.concat([Buffer.from(header), query.subarray(HEADER_BYTES, end + 4), Buffer.from(records)]);
};

export class Platform {
  /** What the replicas have logged. */
  lines = [];
  #listed = new Set();
  #count = 0;

  constructor(folder) {
    this.folder = folder;
    const conf = join(folder, 'resolv.conf');
    writeFileSync(conf, `nameserver ${GATEWAY}\nsearch test\n`);
    const script = `ip link set lo up; ip link add name bridge0 address 02:00:00:00:00:01 type bridge
      ip addr add ${GATEWAY}/24 dev bridge0; ip link set bridge0 up; mount --bind "$0" /etc/resolv.conf`;
    execFileSync('sh', ['-ec', script, conf]);
    const dns = createSocket('udp4').bind(53, GATEWAY);
    dns.on('message', (query, from) =>
      dns.send(answerTo(query, [...this.#listed]), from.port, from.address, () => {}),
    );
  }

  /** Resolves when the replica is ready. DNS has every other replica only `lagMs` after its start. */
  async start(onSigterm, lagMs = 3_000) {
    const number = ++this.#count;
    const ip = `10.0.0.${number + 1}`;
    const script = `ip link set lo up; ip link add name eth0 type veth peer name pod${number} netns ${process.pid}
      ip addr add ${ip}/24 dev eth0; ip link set eth0 up
      nsenter --target ${process.pid} --net ip link set pod${number} master bridge0 up; exec "$@"`;
    const program = [
      process.execPath,
      new URL('replica.mjs', import.meta.url).pathname,
      join(this.folder, ip),
      onSigterm,
    ];
    const child = spawn('unshare', ['--net', 'sh', '-ec', script, 'sh', ...program], {
      stdio: ['ignore', 2, 2, 'ipc'],
    });
    const listing = setTimeout(() => this.#listed.add(ip), number % 2 === 0 ? lagMs : 0);
    const ended = once(child, 'exit').then(([code, signal]) => {
      clearTimeout(listing);
      setTimeout(() => this.#listed.delete(ip), lagMs);
      return signal ?? code;
    });
    const clientUrl = await new Promise((resolve, reject) => {
      child.on('message', ({ message, facts, clientUrl: url }) =>
        url === undefined ? this.log(`${ip} ${message} ${facts}`) : resolve(url),
      );
      void ended.then((ending) => reject(new Error(`${ip} has ended with ${ending}`)));
    });
    return {
      ip,
      onSigterm,
      clientUrl,
      ended,
      kill: (signal) => (this.log(`${signal} to ${ip}`), child.kill(signal)),
    };
  }

  log(line) {
    this.lines.push(`${Math.round(performance.now())} ${line}`);
  }
}
