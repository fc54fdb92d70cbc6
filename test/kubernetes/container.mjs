/** Runs a container as process 1 of its own namespaces, as user 1000, in a root that has only its image and its volumes. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { DOMAIN, GATEWAY } from './control-plane.mjs';

const quoted = (...words) => words.map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(' ');

/** Resolves with the standard output. */
export const sh = (script) =>
  promisify(execFile)('sh', ['-ec', script], { timeout: 300_000 }).then(
    ({ stdout }) => stdout,
    (error) => Promise.reject(new Error(`${error.message}${error.stdout}`)),
  );

/** A pod's network, which lasts until `holder` is killed. */
export const makeNetwork = async (number) => {
  const [link, ip] = [`pod${number}`, `10.244.1.${number}`];
  const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']);
  await once(holder.stdout, 'data');
  await sh(`ip link add ${link} up type veth peer name eth0 netns ${holder.pid}
    nsenter -t ${holder.pid} -n sh -ec 'ip link set lo up; ip link set eth0 up; ip address add ${ip}/32 dev eth0
      ip route add 10.244.0.0/16 via ${GATEWAY} dev eth0 onlink'
    ip route add ${ip}/32 dev ${link} src ${GATEWAY}`);
  return { ip, holder };
};

/** `names` begins with the host name. Each of `mounts` is `[from, to, 'ro' or 'rw']`. */
export const startContainer = async ({ network, names, mounts, env, command, log }) => {
  const variables = quoted(...Object.entries(env).map((each) => each.join('=')));
  const enter = `/usr/bin/setpriv --reuid 1000 --regid 1000 --clear-groups /usr/bin/env -i -C /app ${variables}`;
  const script = `read pid _ < /proc/self/stat; exec 2>&1
    mount --mkdir -t tmpfs none root; cd root; mkdir -m 1777 etc tmp dev; ln -s usr/bin usr/lib usr/lib64 .
    cp -a /dev/null /dev/urandom dev; mount --mkdir -t proc none proc; hostname ${names[0]}
    printf '127.0.0.1 localhost\\n${network.ip} ${names.toReversed().join(' ')}\\n' > etc/hosts
    printf 'nameserver ${GATEWAY}\\nsearch ${DOMAIN} svc.cluster.local cluster.local\\noptions ndots:5\\n' > etc/resolv.conf
    ${mounts.map(([from, to, mode]) => `mount --mkdir -o bind,${mode} ${quoted(from, `.${to}`)}`).join('\n')}
    exec chroot . ${enter} sh -c 'echo $0 >&3; exec "$@" 3>&-' $pid ${quoted(...command)}`;
  const namespaces = ['-t', network.holder.pid, '-n', 'unshare', '--mount', '--uts', '--pid', '--kill-child'];
  const child = spawn('nsenter', [...namespaces, 'sh', '-ec', script], {
    stdio: ['ignore', 'pipe', 'ignore', 'pipe'],
  });
  const ended = once(child, 'exit').then(([code, signal]) => signal ?? code);
  createInterface({ input: child.stdout }).on('line', log);
  // The pid arrives when the root is in place.
  const pid = Number(await once(child.stdio[3], 'data'));
  return {
    ended,
    exec: (words) => sh(`nsenter -t ${pid} -m -n -u -p -r -w ${enter} ${quoted(...words)}`),
    signal: (name) => {
      try {
        if (child.exitCode === null && child.signalCode === null) process.kill(pid, name);
      } catch (error) {
        if (error.code !== 'ESRCH') throw error;
      }
    },
  };
};
