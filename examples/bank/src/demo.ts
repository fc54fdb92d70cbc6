/**
 * `demo.js ADDRESSES`: stand-ins for the web server, the identity provider and the payment service of a bank whose nodes
 * take clients at these addresses. They have their own process, so that they outlive any node.
 */

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { connect } from '@gaios/client';
import { build } from 'esbuild';
import { printable } from 'gaios';
import { exportJWK, generateKeyPair, SignJWT, type JWTPayload } from 'jose';
import { Wallet, type Charge } from './wallet.ts';

const [nodes = '127.0.0.1:7301'] = process.argv.slice(2);
const services = process.env['BANK_SERVICES'] ?? 'http://127.0.0.1:7500';

const { publicKey, privateKey } = await generateKeyPair('ES256');
const kid = randomUUID();
const tokenOf = (claims: JWTPayload): Promise<string> =>
  new SignJWT({ ...claims, iss: services, aud: 'bank' })
    .setExpirationTime('10m')
    .setProtectedHeader({ alg: 'ES256', kid })
    .sign(privateKey);

const entryPoints = [fileURLToPath(new URL('../src/page.ts', import.meta.url))];
const { outputFiles } = await build({ entryPoints, bundle: true, format: 'esm', write: false });

/** This is no transaction, so money that moves between groups meanwhile may be missed or counted twice. */
const total = async (): Promise<number> => {
  const client = await connect(nodes, { token: await tokenOf({ sub: 'the bank', staff: true }) });
  const groups = await client
    .allGroups(Wallet)
    .total()
    .finally(() => void client.close());
  for (const { error } of groups) if (error !== undefined) throw error;
  return groups.reduce((sum, { result = 0 }) => sum + result, 0);
};

/** The idempotency keys of the charges so far. */
const charged = new Set<unknown>();

type Answer = [status: number, type?: string, body?: string | Uint8Array | undefined];
const asJson = (value: unknown): Answer => [200, 'application/json', JSON.stringify(value)];

const answer = async (request: IncomingMessage): Promise<Answer> => {
  switch (`${request.method} ${request.url?.split('?')[0]}`) {
    case 'GET /':
      return [200, 'text/html', await readFile(new URL('../page.html', import.meta.url))];
    case 'GET /page.js':
      return [200, 'text/javascript', outputFiles[0]?.contents];
    case 'GET /total':
      return total().then(
        (cents) => asJson({ cents }),
        (error: Error) => [503, 'text/plain', error.message],
      );
    case 'GET /jwks.json':
      return asJson({ keys: [{ ...(await exportJWK(publicKey)), kid }] });
    case 'POST /sign-in': {
      // There are no passwords: everybody is who they say they are.
      const { name } = (await json(request)) as { name: string };
      return asJson({ token: await tokenOf({ sub: name }), nodes });
    }
    case 'POST /charges': {
      const { account, cents } = (await json(request)) as Charge;
      const [key, isPaid] = [request.headers['idempotency-key'], cents <= 50_000];
      if (!charged.has(key))
        console.log(
          printable(`The card of ${account} is ${isPaid ? 'charged' : 'declined'}: ${cents} cents.`),
        );
      charged.add(key);
      return [isPaid ? 204 : 402];
    }
    default:
      return [404, 'text/plain', 'There is no such page. The bank is at /.'];
  }
};

const server = createServer((request, response) => {
  answer(request).then(
    ([status, type = 'text/plain', body]) => response.writeHead(status, { 'content-type': type }).end(body),
    () => response.writeHead(400).end(),
  );
});
await once(server.listen(Number(new URL(services).port), '127.0.0.1'), 'listening').catch((error: Error) => {
  console.error(
    `error: ${error.message}. For another port, set BANK_SERVICES to a URL such as http://127.0.0.1:8500`,
  );
  process.exit(1);
});
console.log(`The bank is at ${services}/`);
