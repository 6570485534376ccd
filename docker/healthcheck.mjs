// The image's health check: healthy while the agent answers and knows a leader. Reads the CLI's environment (CONSUL_HTTP_ADDR,
// CONSUL_HTTP_TOKEN, CONSUL_CACERT). `healthcheck.mjs HOST:PORT` only asks whether something listens there: for sidecars.
// `healthcheck.mjs http://HOST:PORT/PATH` requires the status 200, for example from the /ready of a sidecar with -admin-addr.
// `healthcheck.mjs --voter` also requires that the server at LICTOR_RAFT_ADDRESS (IP:PORT) has a vote, so that a rollout keeps the quorum.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:http';
import { get as getTls } from 'node:https';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

const TIMEOUT_MS = 3_000;

const [, , argument] = process.argv;
const timer = setTimeout(() => finish(`no answer in ${TIMEOUT_MS} ms`), TIMEOUT_MS);
if (argument === undefined || argument === '--voter') findProblem(process.env).then(finish, (error) => finish(error.message));
else if (argument.startsWith('http://')) expectOk(argument);
else dial(argument);

async function findProblem(env) {
  const { status, body } = await ask('/v1/status/leader', env);
  if (status !== 200 || body.length <= '""'.length) return `no leader: ${body}`;
  if (argument !== '--voter') return undefined;
  if (!env.LICTOR_RAFT_ADDRESS) return '--voter needs LICTOR_RAFT_ADDRESS';
  // Kubernetes gives the IPv6 address of a pod without brackets.
  const own = env.LICTOR_RAFT_ADDRESS.replace(/^([^[].*:.*)(:\d+)$/, '[$1]$2');
  return (await listVoters(env)).includes(own) ? undefined : `${own} is not a voter`;
}

/** The addresses of the voters. A token without operator:read sees only the addresses of all servers, which then stand in for them. */
async function listVoters(env) {
  const configuration = await ask('/v1/operator/raft/configuration', env);
  if (configuration.status === 403) return parseAnswer(await ask('/v1/status/peers', env));
  return parseAnswer(configuration).Servers.flatMap(({ Address, Voter }) => (Voter ? [Address] : []));
}

function parseAnswer({ status, body }) {
  if (status !== 200) throw new Error(`cannot list the servers: ${body}`);
  return JSON.parse(body);
}

async function ask(path, env) {
  const [response] = await once(request(path, env), 'response');
  return { status: response.statusCode, body: await text(response) };
}

function request(path, env) {
  const address = env.CONSUL_HTTP_ADDR || '127.0.0.1:8500';
  const headers = env.CONSUL_HTTP_TOKEN ? { 'x-consul-token': env.CONSUL_HTTP_TOKEN } : {};
  if (address.startsWith('unix://')) return get({ socketPath: address.slice('unix://'.length), path, headers });
  const isTls = address.startsWith('https://') || /^(?:1|true)$/i.test(env.CONSUL_HTTP_SSL ?? '');
  const url = new URL(path, `${isTls ? 'https' : 'http'}://${address.replace(/^\w+:\/\//, '')}`);
  if (!isTls) return get(url, { headers });
  return getTls(url, { headers, ...(env.CONSUL_CACERT && { ca: readFileSync(env.CONSUL_CACERT) }) });
}

function expectOk(url) {
  get(url, ({ statusCode }) => finish(statusCode === 200 ? undefined : `status ${statusCode}`)).on('error', (error) =>
    finish(error.message),
  );
}

function dial(address) {
  const [, host, port] = /^(.*):(\d+)$/.exec(address) ?? [];
  const socket = connect({ host: host || '127.0.0.1', port: Number(port) });
  socket.on('connect', () => finish(undefined));
  socket.on('error', (error) => finish(error.message));
}

function finish(problem) {
  clearTimeout(timer);
  if (problem !== undefined) process.stderr.write(`${problem}\n`);
  process.exit(problem === undefined ? 0 : 1);
}
