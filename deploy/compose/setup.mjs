// Runs `lictor init` for the compose cluster, and copies each container's files into its volume. Every `docker compose up` repeats it.
// It runs as root, because the image's user may be unable to read the clone.
//   secrets      before the servers start: generates the secrets once, and renews the certificates
//   tokens       before the clients start: creates the tokens, and the services of the SERVICE_NAME variables
//   replace-ca   for secrets.sh
import { spawnSync } from 'node:child_process';
import { chownSync, existsSync, globSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

const { LICTOR_SUBNET, LICTOR_DATACENTER } = process.env;
const IMAGE_USER = 8500;
const CLUSTER = '/operator/cluster';
const NODES = [
  ...[1, 2, 3].map((n) => ({ role: 'server', name: `server-${n}`, address: `${LICTOR_SUBNET}.1${n}`, config: 'server' })),
  ...[1, 2].map((n) => ({ role: 'client', name: `client-${n}`, address: `${LICTOR_SUBNET}.2${n}`, config: `node-${n}` })),
];

const [, , step] = process.argv;
const hasRunBefore = globSync('/volumes/*/service-*.hcl').length > 0;
if (step === 'tokens') {
  defineServices();
  init('tokens');
  installServiceTokens();
} else {
  const isNew = !existsSync(`${CLUSTER}/operator`);
  if (isNew && existsSync('/volumes/server-1/management.token')) {
    fail(
      'The servers have secrets, but the volume with their CA is empty. Restore it, or delete the cluster: docker compose down --volumes',
    );
  }
  moveToSubnet();
  init('', '-offline', `-datacenter=${LICTOR_DATACENTER}`, ...NODES.map(({ role, name, address }) => `-${role}=${name}=${address}`));
  adoptEarlierSecrets();
  if (step === 'replace-ca') init('rotate', '-force', 'ca');
  else if (!isNew) init('renew');
  install('/volumes/apps', readFiles('/compose/apps', '*.*'));
  chownSync('/volumes/sockets', IMAGE_USER, IMAGE_USER);
}
for (const node of NODES) installAgent(`/volumes/${node.name}`, filesOf(node));

function init(subcommand, ...args) {
  lictor(...['init', subcommand, `-dir=${CLUSTER}`, ...args].filter(Boolean));
}

/** Standard output is dropped, because `init` lists the steps for machines with ssh and systemd. */
function lictor(...words) {
  if (spawnSync('lictor', words, { stdio: ['ignore', 'ignore', 'inherit'] }).status === 0) return;
  fail(`lictor ${words.join(' ')} failed. If the image is older than the clone, run: docker compose up --build`);
}

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

/** `init` does not change the address of a node, but LICTOR_SUBNET may change between two runs. */
function moveToSubnet() {
  for (const [file, text] of Object.entries(readFiles(CLUSTER, '*/{node.txt,agent.hcl}'))) {
    write(join(CLUSTER, file), text.replace(/\d+\.\d+\.\d+(?=\.[12]\d\b)/g, LICTOR_SUBNET));
  }
}

/** Versions up to 0.3 kept their secrets in the root of this volume. The cluster's data knows the tokens and the gossip key, so they stay. */
function adoptEarlierSecrets() {
  const earlier = readFiles('/operator', '*.{token,json,pem}');
  const adopt = (text, file) => text !== undefined && write(join(CLUSTER, file), text);
  const gossipKey = JSON.parse(earlier['gossip.json'] ?? '{}').encrypt;
  adopt(gossipKey, 'operator/gossip.key');
  adopt(earlier['management.token'], 'operator/management.token');
  adopt(earlier['echo.token'], 'client-1/services/echo.token');
  adopt(earlier['caller.token'], 'client-2/services/caller.token');
  for (const { role, name } of NODES) {
    adopt(gossipKey, `${name}/gossip.key`);
    adopt(earlier['dns.token'], `${name}/dns.token`);
    adopt(earlier[`${role === 'server' ? role : name}.token`], `${name}/agent.token`);
  }
  for (const file of Object.keys(earlier)) rmSync(join('/operator', file));
}

/** The definitions are written anew, so that they follow the variables. A mistake in one leaves the installed definitions as they are. */
function defineServices() {
  for (const file of globSync(`${CLUSTER}/*/services/*.hcl`)) rmSync(file);
  for (const [variable, flags] of Object.entries(process.env)) {
    if (variable.startsWith('SERVICE_')) init('service', '-offline', ...flags.split(/\s+/), variable.slice('SERVICE_'.length));
  }
  for (const file of globSync(`${CLUSTER}/*/services/*.token`)) if (!existsSync(file.replace(/token$/, 'hcl'))) rmSync(file);
}

function installServiceTokens() {
  for (const file of globSync(`${CLUSTER}/*/services/*.hcl`)) {
    const volume = `/services/${basename(file, '.hcl')}`;
    if (existsSync(volume)) install(volume, { 'service.token': readFileSync(file.replace(/hcl$/, 'token'), 'utf8') });
    else process.stderr.write(`Warning: no volume is mounted at ${volume}, so no sidecar gets the token of that service.\n`);
  }
}

/** An agent reads its files in the order of their names, so the clone's settings override those of `init`. */
function filesOf({ role, name, config }) {
  const folder = join(CLUSTER, name);
  const files = {
    ...readFiles(folder, '{*.pem,gossip.key,agent.token,dns.token}'),
    ...readFiles(step === 'tokens' ? folder : `/volumes/${name}`, 'services/*.token'),
    ...readFiles(folder, 'agent.hcl', '', withImagePaths),
    // Only the step that has created their tokens changes the services.
    ...(step === 'tokens'
      ? readFiles(`${folder}/services`, '*.hcl', 'service-', withImagePaths)
      : readFiles(`/volumes/${name}`, 'service-*')),
    ...readFiles('/compose/config', '*.{hcl,json}', 'extra-all-'),
    ...readFiles(`/compose/config/${config}`, '*.{hcl,json}', 'extra-role-'),
  };
  if (role === 'client') return files;
  const settings = {
    // The management token must also work when only the servers are started.
    acl: { tokens: { initial_management: { file: 'management.token' } } },
    addresses: { http: `127.0.0.1 unix:///sockets/${name}` },
  };
  return { ...readFiles(`${CLUSTER}/operator`, 'management.token'), ...files, 'compose.json': JSON.stringify(settings) };
}

function withImagePaths(text) {
  return text
    .replaceAll('/etc/lictor.d', '/lictor/secrets')
    .replaceAll('/etc/lictor/service-tokens', 'services')
    .replaceAll('/var/lib/lictor', '/lictor/data');
}

function readFiles(cwd, pattern, prefix = '', edit = String) {
  return Object.fromEntries(globSync(pattern, { cwd }).map((file) => [prefix + file, edit(readFileSync(join(cwd, file), 'utf8'))]));
}

/** Changed settings are validated first, because an invalid file would keep the agent from starting again. */
function installAgent(volume, files) {
  const isChanged = ([file, text]) => file.startsWith('extra-') && readFiles(volume, file)[file] !== text;
  if (hasRunBefore && Object.entries(files).some(isChanged)) {
    install('/dev/shm/config', files);
    lictor('validate', '-quiet', '/dev/shm/config');
  }
  install(volume, files);
}

/** Makes a volume hold exactly these files. */
function install(volume, files) {
  for (const [file, text] of Object.entries(files)) write(join(volume, file), text);
  for (const file of globSync('**/*.*', { cwd: volume })) if (!Object.hasOwn(files, file)) rmSync(join(volume, file));
}

/** A running agent reloads whenever a file changes, so it must see neither an unchanged file rewritten nor half of a new one. */
function write(path, text) {
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, text, { mode: 0o400, flush: true });
  chownSync(`${path}.new`, IMAGE_USER, IMAGE_USER);
  renameSync(`${path}.new`, path);
}
