import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import type { ApiDeps } from '@lictor/api/internal';
import {
  ApiRequest,
  createRoutes,
  FakeServerRpc,
  MemoryChecks,
  MemoryServices,
  parseReadParameters,
  parseTarget,
  QueryString,
  readReply,
  type Route,
  testDeps,
} from '@lictor/api/internal/testing';
import type { RuntimeConfig } from '@lictor/config/internal';
import { createTestConfig } from '@lictor/config/internal/testing';
import { decode, NO_TOKEN, serviceDefinition } from '@lictor/protocol/internal';

type Parameter = readonly [name: string, value: string];

/** Paths below the prefixes of the route table, bodies and values that bring every handler as far as its parameters. */
const SUFFIXES = ['web', 'web/execute', 'service-defaults/web'];
const BODIES = [
  '{"Name":"web"}',
  '{"Kind":"service-defaults","Name":"web"}',
  '{"Node":"n1","Address":"127.0.0.1"}',
  '{}',
  '[{"KV":{"Verb":"get","Key":"web"}}]',
];
const VALUES = ['', 'true', '1', 'source', 'web'];
/** These read no parameters, and take a snapshot of the whole process. */
const UNTRIED = ['/debug/pprof/heap', '/debug/pprof/goroutine'];
/** A handler that has not answered after this many turns of the event loop waits for a change. */
const TURNS = 20;

/**
 * Returns the routes with their methods, and the query parameters that each handler reads: `GET /v1/kv/` and `GET /v1/kv/ ?raw`. The
 * parameters that reads share stand once, for `[read]`.
 */
export async function routeEntries(): Promise<string[]> {
  const config = createTestConfig({ devMode: false });
  const shared = await namesRead(config, [], (request) => void [parseReadParameters(request), request.datacenter]);
  const always = await namesRead(config, [], (request) => void [request.token, request.indent]);
  const entries = [...[...always].map((name) => `[all] ?${name}`), ...[...shared].map((name) => `[read] ?${name}`)];
  for (const route of createRoutes()) {
    const aclEnabled = route.path.includes('/acl/');
    entries.push(`${route.method} ${route.path}`);
    const names = UNTRIED.includes(route.path) ? new Set<string>() : await parametersOf(route, { ...config, aclEnabled });
    const isRead = [...shared].every((name) => names.has(name));
    if (isRead) entries.push(`${route.method} ${route.path} [read]`);
    for (const name of names)
      if (!always.has(name) && !(isRead && shared.has(name))) entries.push(`${route.method} ${route.path} ?${name}`);
  }
  return entries;
}

/** Sends a handler requests with the parameters that it has read so far, in several values, until it reads no new ones. */
async function parametersOf(route: Route, config: RuntimeConfig): Promise<Set<string>> {
  const known = new Set<string>();
  const deps = await createDeps(config);
  for (const suffix of route.path.endsWith('/') ? SUFFIXES : ['']) {
    for (const body of route.method === 'GET' ? [''] : BODIES) {
      const requests: Parameter[][] = [[]];
      const tried = new Set<string>();
      for (const given of requests) {
        const read = await namesRead(config, given, (request) => route.handle(request, deps), { ...route, suffix, body });
        for (const name of read) {
          known.add(name);
          if (tried.has(name)) continue;
          tried.add(name);
          requests.push(...VALUES.map((value): Parameter[] => [...given, [name, value]]));
        }
      }
    }
  }
  return known;
}

/** An agent that knows the service, the check and the key `web`. */
async function createDeps(config: RuntimeConfig): Promise<ApiDeps> {
  const [services, checks] = [new MemoryServices(), new MemoryChecks()];
  await services.register(decode(serviceDefinition, { Name: 'web' }), { token: NO_TOKEN, replaceExistingChecks: false, source: 'api' });
  checks.put({ CheckID: 'web', Status: 'passing' });
  const entry = { Key: 'web', Value: Buffer.alloc(0), Flags: 0n, Session: '', LockIndex: 0, CreateIndex: 1, ModifyIndex: 1 };
  const server = new FakeServerRpc({
    'KVS.Get': () => readReply(entry),
    'Coordinate.ListNodes': () => readReply([]),
    'Coordinate.Node': () => readReply([]),
  });
  return { ...testDeps(config, server), services, checks };
}

/** Returns the names of the parameters that `use` reads from a request. */
async function namesRead(
  config: RuntimeConfig,
  given: readonly Parameter[],
  use: (request: ApiRequest) => unknown,
  { method, path, suffix, body } = { method: 'GET', path: '/', suffix: '', body: '' },
): Promise<ReadonlySet<string>> {
  const target = parseTarget(path + suffix);
  if (target === undefined) throw new Error(`no target: ${path}`);
  const query = new RecordingQuery(new Map(given.map(([name, value]) => [name, [value]])));
  const waiting = new AbortController();
  const scope = { createSignal: () => waiting.signal, defaultToken: () => NO_TOKEN };
  const request = new ApiRequest(createMessage(method, body), target, suffix, query, config, scope);
  let isDone = false;
  const handled = (async () => use(request))().then(
    () => (isDone = true),
    () => (isDone = true),
  );
  for (let turn = 0; turn < TURNS && !isDone; turn++) await new Promise((wake) => setImmediate(wake));
  waiting.abort();
  await handled;
  return query.read;
}

const socket = new Socket();

function createMessage(method: string, body: string): IncomingMessage {
  const message = new IncomingMessage(socket);
  message.method = method;
  message.headers = { 'content-length': String(body.length) };
  if (body !== '') message.push(body);
  message.push(null);
  return message;
}

class RecordingQuery extends QueryString {
  readonly read = new Set<string>();

  override get(name: string): string {
    this.read.add(name);
    return super.get(name);
  }

  override has(name: string): boolean {
    this.read.add(name);
    return super.has(name);
  }

  override all(name: string): readonly string[] {
    this.read.add(name);
    return super.all(name);
  }
}
