/** Starts etcd, the API server, the controllers and DNS. This process must have a network and a pid namespace of its own. */
import { execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

export const GATEWAY = '10.244.0.1';
export const DOMAIN = 'default.svc.cluster.local';
export const CORE = '/api/v1/namespaces/default';
const [SERVER, ETCD] = ['https://127.0.0.1:6443', 'http://127.0.0.1:2379'];
const token = randomUUID();

export const until = async (what, check, limitMs = 180_000) => {
  for (const endMs = Date.now() + limitMs; Date.now() < endMs; await sleep(200)) {
    const result = await check();
    if (result) return result;
  }
  throw new Error(`not in time: ${what}`);
};

const send = async (method, path, body) => {
  const type = method === 'PATCH' ? 'strategic-merge-patch+json' : 'json';
  const json = JSON.stringify(body) ?? '';
  const headers = {
    authorization: `Bearer ${token}`,
    'content-type': `application/${type}`,
    'content-length': Buffer.byteLength(json),
  };
  return (
    await once(request(SERVER + path, { method, headers, ca: readFileSync('cert') }).end(json), 'response')
  )[0];
};

/** An object that is gone, or was replaced, is no failure. */
export const change = async (method, path, body) => {
  const response = await send(method, path, body);
  const answer = await text(response);
  if (![200, 201, 404, 409].includes(response.statusCode)) throw new Error(`${method} ${path}: ${answer}`);
};

/** The objects of one kind by their names, always up to date. */
export const follow = async (path, onChange = () => {}) => {
  const objects = new Map();
  createInterface({ input: await send('GET', `${path}?watch=1&resourceVersion=0&timeoutSeconds=3600`) }).on(
    'line',
    (line) => {
      const { type, object } = JSON.parse(line);
      if (type === 'DELETED') objects.delete(object.metadata.name);
      else objects.set(object.metadata.name, object);
      onChange(objects);
    },
  );
  return objects;
};

const daemon = (line) => {
  const [program, ...args] = line.split(/\s+/);
  const log = `${program}.log`;
  return spawn(program, args, { stdio: ['ignore', 'ignore', openSync(log, 'w')] }).on('exit', () => {
    throw new Error(`${program} has ended: ${readFileSync(log, 'utf8').slice(-2000)}`);
  });
};

/** As CoreDNS for a headless Service. The name of any other Service has its ready pods, in place of kube-proxy. */
const startDns = async () => {
  writeFileSync('hosts', '');
  const dns =
    daemon(`dnsmasq --keep-in-foreground --conf-file=/dev/null --pid-file= --user=root --no-resolv --no-hosts
    --local=/#/ --addn-hosts=${process.cwd()}/hosts --listen-address=${GATEWAY} --bind-interfaces --log-facility=-`);
  await until('DNS', () => readFileSync('dnsmasq.log', 'utf8').includes('started'));
  await follow('/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', (slices) => {
    const lines = [...slices.values()].flatMap(({ metadata, endpoints }) => {
      const name = `${metadata.labels['kubernetes.io/service-name']}.${DOMAIN}`;
      return (endpoints ?? [])
        .filter(({ conditions }) => conditions.ready)
        .map(
          ({ addresses, hostname }) => `${addresses[0]} ${name} ${hostname ? `${hostname}.${name}` : ''}\n`,
        );
    });
    writeFileSync('hosts.new', lines.join(''));
    renameSync('hosts.new', 'hosts');
    dns.kill('SIGHUP');
  });
};

/** Keeps its files in the working folder, among them `kubeconfig`. */
export const startControlPlane = async (hosts) => {
  if (process.pid !== 1 || execFileSync('ip', ['route']).length > 0)
    throw new Error('this needs namespaces of its own');
  // The address of a pod that is gone drops all packets.
  const script = `ip link set lo up; ip address add ${GATEWAY}/32 dev lo; ip route add blackhole 10.244.0.0/16
    echo 1 > /proc/sys/net/ipv4/ip_forward
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -keyout key -out cert`;
  execFileSync('sh', ['-ec', script], { stdio: 'pipe' });
  writeFileSync('tokens.csv', `${token},test,test,system:masters\n`);
  const config = {
    'current-context': 'test',
    clusters: [{ name: 'test', cluster: { server: SERVER, 'certificate-authority': 'cert' } }],
    users: [{ name: 'test', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  };
  writeFileSync('kubeconfig', JSON.stringify(config), { mode: 0o600 });
  daemon(
    `etcd --data-dir=etcd --unsafe-no-fsync --listen-client-urls=${ETCD} --advertise-client-urls=${ETCD}`,
  );
  daemon(`kube-apiserver --etcd-servers=${ETCD} --bind-address=127.0.0.1 --advertise-address=${GATEWAY}
    --service-cluster-ip-range=10.96.0.0/16 --tls-cert-file=cert --tls-private-key-file=key --token-auth-file=tokens.csv
    --service-account-issuer=test --service-account-key-file=key --service-account-signing-key-file=key
    --disable-admission-plugins=ServiceAccount,TaintNodesByCondition --enable-priority-and-fairness=false`);
  await until('the API server', () =>
    send('GET', '/readyz').then(
      (response) => response.resume().statusCode === 200,
      () => false,
    ),
  );
  daemon(`kube-controller-manager --kubeconfig=kubeconfig --leader-elect=false --secure-port=0
    --controllers=deployment,replicaset,statefulset,endpointslice,disruption,garbagecollector,pvc-protection`);
  for (const name of hosts) await change('POST', '/api/v1/nodes', { metadata: { name } });
  await startDns();
};
