import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { Authority } from '@gaios/test-harness/certificates';
import { optionRows } from '../../../engine/src/api/tuning.ts';
import { setOwnId } from '../adapters/json-logger.ts';
import { nodeRows } from '../api/node-options.ts';
import { readOptions, type OptionSources } from './read-options.ts';
import { optionOf, settingRows } from './settings.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-config-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const SECRET = 'hunter2-hunter2-hunter2';
const defaults = { nodeId: 1, nodes: '1=127.0.0.1:7100', dataDir: '/data' };

const saved = (name: string, contents: string | Uint8Array): string => {
  writeFileSync(join(folder, name), contents);
  return join(folder, name);
};
const read = (sources: OptionSources) => readOptions({ env: {}, defaults, ...sources });
const ofFile = (contents: string | Uint8Array) => ({ file: saved('gaios.yaml', contents) });
const ofFlags = (...args: string[]) => ({ args });

const refusal = (sources: OptionSources): string => {
  try {
    read(sources);
  } catch (error) {
    expect(error).toMatchObject({ code: 'INVALID_OPTIONS' });
    const { message, facts } = error as { message: string; facts: unknown };
    expect(message + JSON.stringify(facts)).not.toContain('hunter2');
    return message.replaceAll(`${folder}/`, '');
  }
  throw new Error('the options were accepted');
};

describe('the table', () => {
  /** Options that are code, and cannot be written in a file. `logLevel` makes a logger. */
  const CODE = [
    'machines',
    'performers',
    'stateMachines',
    'threads',
    'onMasterChange',
    'onMembershipChange',
    'onGroupChange',
    'logger',
    'metrics',
    'ports',
  ];

  test('has a row for every option that is data, and for every row of tuning', () => {
    const declared = Object.keys(nodeRows);
    const covered = new Set(settingRows.map((row) => optionOf(row).split('.')[0]));
    expect(declared.filter((name) => !covered.has(name)).toSorted()).toEqual(CODE.toSorted());
    const keys = new Set(settingRows.map(({ key }) => key));
    expect(Object.keys(optionRows).filter((name) => !keys.has(`tuning.${name}`))).toEqual(['timeoutMs']);
  });

  test('has the defaults that the doc comments state', () => {
    const source = ['engine/src/api/engine', 'services/src/api/service', 'operations/src/api/operations']
      .map((file) => readFileSync(new URL(`../../../${file}-options.ts`, import.meta.url), 'utf8'))
      .join('')
      .replaceAll(/\n {3}\*(?!\/)/g, '');
    for (const [name, row] of Object.entries(nodeRows).filter(([, each]) => 'default' in each)) {
      const [comment] = new RegExp(`/\\*\\*.*\\s+\\*/\n  ${name}\\b`).exec(source)!;
      const [, after, before] = /Default `?(\w+)|`(\w+)` \(default\)/.exec(comment) ?? [];
      expect([name, after ?? before]).toEqual([name, JSON.stringify(row.default).replaceAll('"', '')]);
    }
  });

  test('gives each row names of its own, which no Kubernetes service can have', () => {
    expect(new Set(settingRows.map(({ flag }) => flag)).size).toBe(settingRows.length);
    expect(settingRows.filter(({ variable }) => /_(PORT|HOST)$/.test(variable))).toEqual([]);
  });

  test('reads every row of tuning from its variable', () => {
    const rows = Object.entries(optionRows).filter(([name]) => name !== 'timeoutMs');
    const variableOf = (name: string) => settingRows.find(({ key }) => key === `tuning.${name}`)!.variable;
    const env = Object.fromEntries(rows.map(([name, row]) => [variableOf(name), String(row.default)]));
    expect(read({ env }).tuning).toEqual(Object.fromEntries(rows.map(([name, row]) => [name, row.default])));
  });
});

describe('the sources', () => {
  test('a flag wins over a variable, that over the file, and that over a default', () => {
    const options = read({
      args: ['--cluster-name', 'flag', '--balance-masters', '--tuning-batch-count=7'],
      env: { GAIOS_CLUSTER_NAME: 'variable', GAIOS_ZONE: '"variable"', GAIOS_GROUP_COUNT: '' },
      ...ofFile(
        'clusterName: file\nzone: file\ngroupCount: 4\ndataDir: /file\ntuning: { batchCount: 9, batchDelayMs: 1 }',
      ),
    });
    expect(options).toEqual({
      nodeId: 1,
      nodes: [{ nodeId: 1, address: '127.0.0.1:7100' }],
      clusterName: 'flag',
      zone: 'variable',
      groupCount: 4,
      dataDir: '/file',
      balanceMasters: true,
      tuning: { batchCount: 7, batchDelayMs: 1 },
    });
  });

  test('`--tracing` stands for the installed @opentelemetry/api', () => {
    expect(read(ofFlags('--tracing')).tracing).toMatchObject({ trace: { getTracer: expect.any(Function) } });
    expect(read(ofFlags('--tracing=false'))).not.toHaveProperty('tracing');
  });

  test('a path in a file is relative to the file, and in a flag to the working folder', () => {
    mkdirSync(join(folder, 'etc'));
    saved('etc/secret', SECRET);
    const GAIOS_CONFIG = saved('etc/gaios.yaml', 'dataDir: ../data\nsecretFile: secret');
    expect(read({ env: { GAIOS_CONFIG } })).toMatchObject({ dataDir: join(folder, 'data'), secret: SECRET });
    expect(read(ofFlags('--config', GAIOS_CONFIG, '--data-dir', 'here')).dataDir).toBe(resolve('here'));
  });

  test('the variables of the gaios command and of Kubernetes services are left alone', () => {
    const env = {
      GAIOS_ADMIN: 'a:1,b:2',
      GAIOS_PORT: 'tcp://10.0.0.1:7300',
      GAIOS_SERVICE_HOST: '10.0.0.1',
      GAIOS_SERVICE_PORT: '7300',
      GAIOS_SERVICE_PORT_CLIENT: '7300',
      GAIOS_PORT_7300_TCP: 'tcp://10.0.0.1:7300',
      GAIOS_PORT_7300_TCP_ADDR: '10.0.0.1',
      GAIOS_ADMIN_PORT: 'tcp://10.0.0.2:7200',
      GAIOS_ADMIN_PORT_7200_TCP_PORT: '7200',
    };
    expect(read({ env })).toEqual(read({}));
    expect(refusal({ env: { GAIOS_PORT: '7100' } })).toContain('GAIOS_PORT: is unknown');
  });

  test.each([
    ['\ndatadir: x', 'gaios.yaml:2: datadir: is unknown; the closest known name is dataDir'],
    ['heartbeatIntervalMs: 5', 'closest known name is tuning.heartbeatIntervalMs'],
    ['tuning:\n  electionTimeout: 5s', 'closest known name is tuning.electionTimeoutMs'],
    ['tuning:\n  timeoutMs: 5s', 'closest known name is timeoutMs'],
    ['__proto__: { a: 1 }', '__proto__: is unknown'],
    [ofFlags('--gruop-count', '3'), 'closest known name is --group-count'],
    [{ env: { GAIOS_NODEID: '3' } }, 'closest known name is GAIOS_NODE_ID'],
    [ofFlags('--zone'), '--zone: needs a value'],
    [ofFlags('--group-count', '0'), '--group-count: 0 must be an integer from 1'],
    [
      ofFlags('--nodes', '1=192.0.2.1:1'),
      'secretFile: is required unless you use tls, because 192.0.2.1:1 is not on loopback',
    ],
    [ofFlags('--nodes', '1=localhost'), '--nodes: nodes[0].address "localhost" must be host:port'],
    [ofFlags('--tls-ca-file', 'ca.pem'), 'tls.certFile: is required'],
    [{ defaults: {} }, 'nodeId: is required: set it in the file, as --node-id or as GAIOS_NODE_ID'],
  ])('%j is refused', (given, message) => {
    expect(refusal(typeof given === 'string' ? ofFile(given) : given)).toContain(message);
  });
});

describe('numbers', () => {
  test.each([
    ['timeoutMs', '"5000"', 5000],
    ['nodeId', '1.0', 1],
    ['timeoutMs', '5s', 5000],
    ['timeoutMs', '1.1 S', 1100],
    ['timeoutMs', '1m30s', 90_000],
    ['timeoutMs', '250ms', 250],
    ['timeoutMs', '10_000', 10_000],
    ['tuning.cleanLagMax', '1e+06', 1_000_000],
    ['tuning.holdLogBytes', '64MiB', 64 * 2 ** 20],
    ['tuning.holdLogBytes', '1.5 Gi', 1.5 * 2 ** 30],
    ['tuning.holdLogBytes', '64MB', 64_000_000],
    ['tuning.maxClockDriftPpm', '5%', 50_000],
  ])('%s: %s', (key, text, value) => {
    expect(read(ofFile(`${key}: ${text}`))).toHaveProperty(key, value);
  });

  test.each([
    ['timeoutMs', '1,000', 'without thousands separators'],
    ['timeoutMs', '1.000', 'without thousands separators'],
    ['timeoutMs', '1,5s', 'decimal comma'],
    ['timeoutMs', '5MiB', 'must be a time'],
    ['timeoutMs', '1m30', 'must be a time'],
    ['timeoutMs', '-5', 'must be a time'],
    ['timeoutMs', '5constructor', 'must be a time'],
    ['tuning.holdLogBytes', '64M', 'must be a size'],
    ['groupCount', '0x10', 'must be a number'],
    ['groupCount', '1.5', 'must be an integer'],
  ])('%s: %s is refused', (key, text, cause) => {
    expect(refusal(ofFile(`${key}: ${text}`))).toContain(cause);
  });
});

describe('files as people save them', () => {
  const yaml =
    '# Node 2\nnodeId: "2"\nclusterName: 007 # text\nsynchronous: off\nbootstrap: No\nzone:\nnodes:\n  - 1=localhost:1\n  - { nodeId: 2, address: "[::1]:2", role: learner }\n';
  const expected = {
    nodeId: 2,
    dataDir: '/data',
    clusterName: '007',
    synchronous: 'off',
    bootstrap: false,
    nodes: [
      { nodeId: 1, address: 'localhost:1' },
      { nodeId: 2, address: '[::1]:2', role: 'learner' },
    ],
  };
  const json = JSON.stringify(expected, undefined, '\t');

  test.each([
    ['YAML', yaml],
    ['a byte order mark and CRLF', `\uFEFF${yaml.replaceAll('\n', '\r\n')}`],
    ['UTF-16', Buffer.from(`\uFEFF${yaml}`, 'utf16le')],
    ['UTF-16, big-endian', Buffer.from(`\uFEFF${yaml}`, 'utf16le').swap16()],
    ['a tab after the colon', yaml.replace('nodeId: ', 'nodeId:\t')],
    ['JSON with tabs', json],
    [
      'JSON with comments and a last comma',
      `// "Node" 2\n${json.replace('2,', '2, /* a\nb */').replace(/\n\}$/, ', // end\n}')}`,
    ],
  ])('%s', (_, contents) => {
    expect(read(ofFile(contents))).toEqual(expected);
  });

  test.each([
    ['tuning:\n\tbatchCount: 1', 'gaios.yaml:2: is indented with a tab'],
    ['tuning:\n\u00a0\u00a0batchCount: 1', 'no-break space'],
    ['zone:\u00a0a\nclusterName: b', 'gaios.yaml:1: has a no-break space'],
    ['listenAddress: [::]:7100', 'gaios.yaml:1: an IPv6 address needs quotes'],
    ['nodes: [1=[::1]:7100, 2=[::1]:7101]', 'an IPv6 address needs quotes'],
    ['nodePattern: {id}.localhost:7100', 'a value that begins with { needs quotes'],
    ['```yaml\nzone: a\n```', 'Markdown'],
    ['nodes:\n  - nodeId: 1\n    address:', 'item 1: address: is empty'],
    ['zone: a\nzone: b', 'gaios.yaml:2: zone: is given twice'],
    ['tuning.batchCount: 1\ntuning: { batchCount: 2 }', 'is given twice'],
    ['zone: a\n---\nzone: b', 'a second document'],
    ['zone: “a”', 'typographic quotes'],
    ['dataDir: ${HOME}/data', 'was never expanded'],
    ['dataDir: ~/data', 'only a shell'],
    [Buffer.from('zone: süd', 'latin1'), 'gaios.yaml: the file is not valid utf-8'],
    [Buffer.from('\uFEFFzone: \uD800a', 'utf16le'), 'gaios.yaml: the file is not valid utf-16le'],
    ['{ "zone": "a"', 'is not valid YAML or JSON'],
    ['tuning: 5', 'must be a section'],
    ['nodes: &a [*a]', 'nested too deeply'],
    ['#'.repeat(70_000), 'larger than 64 KiB'],
  ])('refusal %#', (contents, cause) => {
    expect(refusal(ofFile(contents))).toContain(cause);
  });

  test('deep nesting and a missing file are refused', () => {
    expect(refusal(ofFile(`nodes: ${'['.repeat(5000)}${']'.repeat(5000)}`))).toContain('nested too deeply');
    expect(refusal({ file: join(folder, 'none') })).toContain('none: the file does not exist');
  });
});

describe('secrets', () => {
  test('text counts without white space around it, and other bytes as they are', () => {
    const bytes = Uint8Array.from({ length: 32 }, (_, at) => (at % 31 === 0 ? 0x0a : 0xf0));
    const args = ['--secret-file', saved('a', `\uFEFF${SECRET}\r\n`), '--secret-file', saved('b', bytes)];
    expect(read({ args, env: { GAIOS_ADMIN_TOKEN_FILE: join(folder, 'a') } })).toMatchObject({
      secret: [SECRET, bytes],
      adminToken: SECRET,
    });
  });

  test('random bytes that begin like a byte order mark count as they are', () => {
    const bytes = Uint8Array.from(Buffer.from('fffe41004200c3289fa0e2f0908d81aabbccddee', 'hex'));
    expect([read({ args: ['--secret-file', saved('a', bytes)] }).secret].flat()).toEqual([bytes]);
  });

  test.each([
    [`secret: ${SECRET}`, 'secrets must be given in a file: use secretFile'],
    [`adminToken: ${SECRET}`, 'use adminTokenFile'],
    [`secretFile: ${SECRET}`, 'secretFile: the file does not exist'],
    [`{secret:${SECRET}}`, 'needs a colon and a space'],
    [`secret: "${SECRET}`, 'is not valid YAML'],
    [`secret: !${SECRET}`, 'needs quotes'],
    [`secret: |${SECRET}`, 'is not valid YAML'],
    [`secretFile: *${SECRET}`, 'needs quotes'],
    [SECRET, 'must consist of lines such as'],
    ['secretFile: short', 'secretFile: must have at least 16 bytes'],
    ['secretFile: [short, empty]', 'item 2: the file is empty'],
    ['secretFile: wide', 'is in UTF-16: save it as UTF-8'],
    ['secretFile: big-endian', 'is in UTF-16: save it as UTF-8'],
    ['adminTokenFile: wide', 'is in UTF-16: save it as UTF-8'],
    ['adminTokenFile: lines', 'one line'],
  ])('no message shows one: %#', (contents, cause) => {
    saved('short', 'hunter2');
    saved('empty', '\n');
    saved('wide', Buffer.from(`\uFEFF${SECRET}\r\n`, 'utf16le'));
    saved('big-endian', Buffer.from(SECRET, 'utf16le').swap16());
    saved('lines', `${SECRET}\n${SECRET}`);
    expect(refusal(ofFile(contents))).toContain(cause);
  });

  test('nor one that was given as a flag or a variable', () => {
    expect(refusal(ofFlags(`--secret=${SECRET}`, SECRET))).toContain('use --secret-file');
    expect(refusal({ env: { GAIOS_SECRET: SECRET } })).toContain('use GAIOS_SECRET_FILE');
  });

  test('certificates are checked, and passed on by their paths', () => {
    const authority = new Authority();
    const { cert, key } = authority.node(1);
    const tls = {
      caFile: saved('ca', authority.pem),
      certFile: saved('cert', cert),
      keyFile: saved('key', key),
    };
    const file = ofFile('tls: { caFile: ca, certFile: cert, keyFile: key }');
    expect(read(file).tls).toEqual(tls);
    expect(refusal({ ...file, ...ofFlags('--node-id=2', '--nodes=2=a:1') })).toContain('gaios://node/2');
    expect(refusal({ ...file, ...ofFlags('--tls-key-file', join(folder, 'none')) })).toContain(
      '--tls-key-file',
    );
  });
});

describe('one configuration for all nodes', () => {
  const shared = (hostname: string, nodePattern = 'db-{ordinal}.db:7100'): OptionSources => ({
    hostname,
    defaults: {
      nodeId: 'hostname',
      nodePattern,
      nodeCount: 2,
      dataDir: '/data',
      secretFile: saved('secret', SECRET),
    },
  });
  const voters = [
    { nodeId: 1, address: 'db-0.db:7100' },
    { nodeId: 2, address: 'db-1.db:7100' },
  ];

  test('the ordinal of the host counts from 0', () => {
    expect(read(shared('eu2-db-1.db.ns3.svc'))).toMatchObject({ nodeId: 2, nodes: voters });
  });

  test('a node beyond the count is a learner', () => {
    const own = { nodeId: 5, address: 'db-4.db:7100', role: 'learner' };
    expect(read(shared('db-4'))).toMatchObject({ nodeId: 5, nodes: [...voters, own] });
  });

  test('with {id}, the number of the host is the id', () => {
    const nodes = [1, 2].map((nodeId) => ({ nodeId, address: `db0${nodeId}:7100` }));
    expect(read(shared('db02', 'db0{id}:7100'))).toMatchObject({ nodeId: 2, nodes });
  });

  test('what does not fit is refused', () => {
    expect(refusal(shared('laptop.net1'))).toContain('laptop.net1 does not end in a number');
    expect(refusal(shared('db-1', 'db:7100'))).toContain('must contain {id} or {ordinal}');
    expect(refusal({ ...shared('db-1'), ...ofFlags('--nodes=1=a:1') })).toContain('cannot be combined');
    expect(refusal({ ...shared('db-1'), ...ofFlags('--node-count=1e9') })).toContain(
      'number of initial voters',
    );
  });
});

describe('discover', () => {
  const local = { GAIOS_DISCOVER: 'localhost:7100' };

  test('the placement comes from a variable or a flag', () => {
    for (const sources of [
      { env: { ...local, GAIOS_PLACEMENT: 'everywhere' } },
      { ...ofFlags('--placement', 'everywhere'), env: local },
    ])
      expect(read({ ...sources, defaults: { dataDir: '/data' } }).placement).toBe('everywhere');
  });

  test('one entry is a name, several are a list, and neither needs an id or nodes', () => {
    expect(read({ defaults: { dataDir: '/data' }, env: { ...local, GAIOS_REPLICAS: '5' } })).toEqual({
      discover: 'localhost:7100',
      replicas: 5,
      dataDir: '/data',
    });
    const list = ['127.0.0.1:1', '[::1]:2'];
    for (const sources of [
      ofFlags('--discover', list[0], '--discover', list[1]),
      { env: { GAIOS_DISCOVER: list.join(', ') } },
      { env: { GAIOS_DISCOVER: JSON.stringify(list) } },
      { env: { GAIOS_DISCOVER: JSON.stringify(list, undefined, 2) } },
      { env: { GAIOS_DISCOVER: `[${list.join(', ')}]` } },
      { env: { GAIOS_DISCOVER: `['${list.join("', '")}']` } },
      ofFile(`discover: ${JSON.stringify(list)}`),
    ])
      expect(read(sources).discover).toEqual(list);
  });

  test('the defaults of a program yield to the other way of naming the members', () => {
    expect(read({ env: local })).toEqual({ discover: 'localhost:7100', dataDir: '/data' });
    const args = ['--node-id=1', '--nodes=1=localhost:1'];
    const options = read({ args, defaults: { discover: 'localhost:7100', replicas: 3, dataDir: '/data' } });
    expect(Object.keys(options).toSorted()).toEqual(['dataDir', 'nodeId', 'nodes']);
  });

  test.each([
    [{ env: { GAIOS_DISCOVER: 'app.internal' } }, 'GAIOS_DISCOVER: has no port. Write host:port'],
    [ofFlags('--discover', 'wss://me:hunter2@app:7100'), '--discover: must not be a URL'],
    [ofFlags('--discover', 'a:1,2=b:1'), '--discover: item 2: must not have a node id'],
    [ofFlags('--discover', 'a:1 b:1'), 'separated by commas'],
    [ofFlags('--discover', 'fd00::1:7100'), 'an IPv6 address needs brackets'],
    [ofFlags('--discover', 'a:1;b:1'), 'has a semicolon'],
    [ofFlags('--discover', '["a:1","b:1"'), 'item 1: has a stray quote or bracket'],
    [ofFlags('--discover', '[]'), '--discover: is empty'],
    [ofFlags('--discover', '_gaios._tcp.app'), 'needs the prefix dnssrv+'],
    [ofFlags('--discover', 'dnssrv+app:7100'), 'a DNS name without a port'],
    [ofFlags('--discover', 'dnssrv+app'), 'is required if `discover` is a function or uses SRV records'],
    [ofFlags('--discover', 'a:0'), '--discover: is not a valid address'],
    [ofFlags('--discover', ','), '--discover: is empty'],
    [{ env: { ...local, GAIOS_ADDRESS: '0.0.0.0:7100' } }, 'GAIOS_ADDRESS: names no computer'],
    [{ env: local, args: ['--node-id=1'] }, '--node-id: cannot be combined with GAIOS_DISCOVER'],
    [
      { env: local, file: saved('pattern.yaml', 'nodePattern: a-{id}:1') },
      'pattern.yaml:1: nodePattern: cannot be combined',
    ],
    [{ env: { ...local, GAIOS_REPLICAS: '0' } }, 'GAIOS_REPLICAS: 0 must be'],
    [ofFlags('--replicas=3'), '--replicas: 3 has an effect only with `discover`'],
    [
      ofFlags('--discover=app.internal:7100'),
      'app.internal:7100 is not on loopback. Give all nodes the same',
    ],
    [{ env: local, args: ['--address=192.0.2.1:1'] }, '192.0.2.1:1 is not on loopback'],
    [{ defaults: {} }, 'Or set discover in place of nodeId and nodes'],
  ])('mistake %# is refused', (sources, message) => expect(refusal(sources)).toContain(message));

  test('the log names its node once that has an id', () => {
    const lines = [];
    const { logger } = read({ env: local, args: ['--log-level=info'], writeLog: (line) => lines.push(line) });
    logger.log('info', 'before');
    setOwnId(logger, 7);
    logger.log('info', 'after');
    expect(lines.map((line) => JSON.parse(line).self)).toEqual([undefined, 7]);
  });
});

test('logLevel gives a logger of JSON lines, whatever the facts are', () => {
  const lines: string[] = [];
  const { logger } = read({ args: ['--log-level=WARN'], writeLog: (line) => lines.push(line) });
  const error = Object.assign(new Error('a\n\u009bb'), { code: 'X', big: 1n });
  error.cause = error;
  logger!.log('info', 'left out');
  logger!.log('error', 'failed', { error, level: 'other' });
  expect(lines).toEqual([expect.stringMatching(/^\P{Cc}+\n$/u)]);
  expect(JSON.parse(lines[0])).toMatchObject({
    level: 'error',
    self: 1,
    msg: 'failed',
    error: { message: 'a\n\u009bb', code: 'X', big: '1', cause: '(left out)' },
  });
});

test('reads the client port, with several tokens and a certificate without an authority', () => {
  const { cert, key } = new Authority().node(1);
  const [certFile, keyFile] = [saved('clients.crt', cert), saved('clients.key', key)];
  saved('token-1', `${SECRET}\n`);
  saved('token-2', `${SECRET}-2`);
  const file = ofFile(`clients:
  address: 0.0.0.0:7300
  tokenFile: [token-1, token-2]
  tls: { certFile: clients.crt, keyFile: clients.key }
`);
  expect(read(file).clients).toEqual({
    address: '0.0.0.0:7300',
    token: [SECRET, `${SECRET}-2`],
    tls: { certFile, keyFile },
  });
  expect(refusal(ofFlags('--clients-address', '0.0.0.0:7300'))).toContain(
    '--clients-address: "0.0.0.0:7300" is not on loopback',
  );
  expect(refusal(ofFlags('--clients-address', '127.0.0.1:7300'))).toContain('--clients-token-file');
  expect(refusal({ ...file, args: ['--clients-tls-key-file', certFile] })).toContain('clients.tls.key');
});
