/** A DNS server on loopback that has SRV records (RFC 1035, RFC 2782). This process asks it until the test ends. */

import { createSocket } from 'node:dgram';
import dns from 'node:dns/promises';
import { once } from 'node:events';
import { closesLater } from '@gaios/test-harness/alone';

const HEADER_BYTES = 12;
const [SRV, INTERNET, NAME_OF_QUESTION] = [33, 1, 0xc000 + HEADER_BYTES];
const [ANSWER, NO_SUCH_NAME] = [0x8580, 0x8583];

const words = (...values) => Buffer.from(values.flatMap((value) => [value >> 8, value & 255]));
const labels = (name) =>
  Buffer.from([...name.split('.').flatMap((label) => [label.length, ...Buffer.from(label)]), 0]);

/** `name` has a record for each of the ports, on localhost. */
export const serveSrv = async (name: string, ports: () => number[]) => {
  const socket = createSocket('udp4').on('message', (query, from) => {
    const question = query.subarray(HEADER_BYTES, query.indexOf(0, HEADER_BYTES) + 5);
    const isKnown = question.toString().toLowerCase().startsWith(labels(name).toString());
    const records = (isKnown ? ports() : []).map((port, priority) => {
      const data = Buffer.concat([words(priority, 1, port), labels('localhost')]);
      return Buffer.concat([words(NAME_OF_QUESTION, SRV, INTERNET, 0, 0, data.length), data]);
    });
    const header = words(
      query.readUInt16BE(),
      records.length > 0 ? ANSWER : NO_SUCH_NAME,
      1,
      records.length,
      0,
      0,
    );
    socket.send(Buffer.concat([header, question, ...records]), from.port, from.address);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  const before = dns.getServers();
  dns.setServers([`127.0.0.1:${socket.address().port}`]);
  closesLater(() => {
    dns.setServers(before);
    socket.close();
  });
};
