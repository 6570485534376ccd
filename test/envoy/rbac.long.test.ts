import { generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { canonicaliseRequest, type Decision, evaluateIntention, hasPathRule } from '@lictor/mesh/internal';
import { createTestCa, subjectAltNameExtension, type TestLeaf } from '@lictor/pki/testing';
import { type AuditScope, decode, type InboundSnapshot, intention, nodeService, type ProxySnapshot } from '@lictor/protocol/internal';
import { buildResources } from '@lictor/xds/internal';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestProcess, until } from '../support/process.ts';
import { createEchoApp } from '../traffic/support/apps.ts';
import { ENVOY } from '../traffic/support/mesh.ts';
import { CALLERS, evasiveRequests, plainRequests, ruleSets } from './support/random-intentions.ts';
import { staticConfig } from './support/static-config.ts';

type Sample<T> = T extends fc.Arbitrary<infer Value> ? Value : never;
type Rules = Pick<InboundSnapshot, 'Protocol' | 'DefaultAllow' | 'Intentions'> & { readonly Audit?: AuditScope | undefined };
type Question = Sample<typeof plainRequests> & { readonly peer?: string; readonly clientCert?: string };

const seed = Number(process.env['LICTOR_RBAC_SEED'] ?? 1);
const REQUESTS_PER_SET = 50;
const alternating = Array.from({ length: 200 }, (_, at) => ({ Action: at % 2 === 0 ? 'allow' : 'deny', HTTP: { PathExact: `/${at}` } }));
const SETS: readonly Rules[] = [
  { Protocol: 'http', DefaultAllow: true, Intentions: [] },
  {
    Protocol: 'http',
    DefaultAllow: true,
    Intentions: [decode(intention, { SourceName: 'web', DestinationName: 'api', Permissions: alternating })],
  },
  ...[{ PathExact: '/' }, { PathRegex: '/[a-z]?' }].map((HTTP) => ({
    Protocol: 'http' as const,
    DefaultAllow: true,
    Intentions: [decode(intention, { SourceName: 'web', DestinationName: 'api', Permissions: [{ Action: 'deny', HTTP }] })],
  })),
  ...fc.sample(ruleSets, { seed, numRuns: 150 }),
];

/** The rules of a service that is exported to east and west. Their listeners follow those of `SETS`. */
const CLUSTERS = ['', 'east', 'west'];
const onlyWeb = ['', 'west'].map((SourcePeer) =>
  decode(intention, { SourceName: 'web', SourcePeer, DestinationName: 'api', Action: 'allow' }),
);
const EXPORTED_SETS: readonly Rules[] = [
  { Protocol: 'tcp', DefaultAllow: false, Intentions: onlyWeb },
  { Protocol: 'http', DefaultAllow: false, Intentions: onlyWeb },
  ...SETS.slice(-40).map((rules, set) => ({
    ...rules,
    Intentions: rules.Intentions.map((each, at) => ({ ...each, SourcePeer: CLUSTERS[(set + at) % 3]! })),
  })),
];
const uriIn = (peer: string, service: string): string => `spiffe://${peer}.consul/ns/default/dc/dc1/svc/${service}`;
const relayed = (peer: string, service: string): string => `By=gateway;Hash=0a;Cert="x";URI=${uriIn(peer, service)}`;

const newKeys = () => generateKeyPairSync('ec', { namedCurve: 'P-256' });
const { publicKey, privateKey } = newKeys();
const JWKS = btoa(JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }));
const LOGIN = { Kind: 'jwt-provider', Name: 'login', Issuer: 'login', JSONWebKeySet: { Local: { JWKS } } };
const BEARERS = { admin: bearer('admin', privateKey), guest: bearer('guest', privateKey), forged: bearer('admin', newKeys().privateKey) };

const oracle = (rules: Rules, question: Question): boolean => decisionOf(rules, question)?.verdict === 'allow';

/** What the built-in proxy decides; undefined for a malformed request. */
function decisionOf(
  { Protocol, DefaultAllow, Audit, Intentions }: Rules,
  { caller, method, target, tiers, token, peer = '' }: Question,
): Decision | undefined {
  const input = {
    source: { name: caller, peer },
    destination: 'api',
    intentions: Intentions,
    audit: Audit,
    defaultVerdict: DefaultAllow ? 'allow' : 'deny',
  } as const;
  const forConnection = evaluateIntention(input);
  if (Protocol === 'tcp' || forConnection.layer !== 'L7') return forConnection;
  const read = canonicaliseRequest({
    method,
    target: Intentions.some(hasPathRule) ? target : '/',
    headers: tiers.map((tier) => ['x-tier', tier]),
  });
  const claims = new Map(token === undefined || token === 'forged' ? [] : [[LOGIN.Name, { role: token }]]);
  return read.ok ? evaluateIntention({ ...input, request: { ...read.request, claims } }) : undefined;
}

describe.skipIf(ENVOY === undefined)('real Envoy, with a listener for each of many random sets of intentions', () => {
  const app = createEchoApp('api');
  const agents = new Map<string, Agent>();
  let folder: string;
  let envoy: TestProcess;
  let lastShadowResult: unknown;

  /** The target that the application has received, or undefined when Envoy has refused the request. */
  function send(set: number, { caller, method, target, tiers, token, clientCert }: Question): Promise<string | undefined> {
    return new Promise((resolve) => {
      const options = {
        socketPath: join(folder, String(set)),
        agent: agents.get(caller),
        method,
        path: target,
        headers: {
          'x-tier': tiers,
          ...(token !== undefined && { authorization: BEARERS[token] }),
          ...(clientCert !== undefined && { 'x-forwarded-client-cert': clientCert }),
        },
      };
      request(options, (response) => {
        lastShadowResult = response.headers['x-shadow'];
        const chunks = response.toArray();
        resolve(chunks.then((all) => (response.statusCode === 200 ? (JSON.parse(all.join('')) as { target: string }).target : undefined)));
      })
        .on('error', () => resolve(undefined))
        .end();
    });
  }

  async function* answersTo(questions: fc.Arbitrary<Question>) {
    for (const [set, rules] of SETS.entries()) {
      for (const question of fc.sample(questions, { seed: seed * 1000 + set, numRuns: rules.Protocol === 'tcp' ? 10 : REQUESTS_PER_SET })) {
        yield { rules, question, forwarded: await send(set, question) };
      }
      for (const agent of agents.values())
        await Promise.all(
          Object.values(agent.freeSockets)
            .flat()
            .map((socket) => once(socket!.destroy(), 'close')),
        );
    }
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'lictor-rbac-'));
    await once(app.listen(0, '127.0.0.1'), 'listening');
    const ca = await createTestCa({ nowMs: Date.now() - 3_600_000 });
    const identities = {
      ...Object.fromEntries(CALLERS.map((name) => [name, ca.serviceId(name)])),
      'another namespace': { ...ca.serviceId('web'), namespace: 'other' },
      'another trust domain': { ...ca.serviceId('web'), trustDomain: ca.trustDomain.replace('.', 'x') },
    };
    const addCaller = (name: string, { certPem: cert, keyPem: key }: TestLeaf) =>
      agents.set(name, new Agent({ cert, key, ca: ca.rootPem, checkServerIdentity: () => undefined, keepAlive: true }));
    for (const [name, id] of Object.entries(identities)) addCaller(name, await ca.issue(id));
    addCaller('gateway', await ca.issue({ kind: 'mesh-gateway', trustDomain: ca.trustDomain, partition: 'default', datacenter: 'dc1' }));
    const peers = await Promise.all(['east', 'west'].map((clusterId) => createTestCa({ clusterId, nowMs: Date.now() - 3_600_000 })));
    const Peers = peers.map(({ clusterId, trustDomain, rootPem }) => ({
      PeerName: clusterId,
      TrustDomain: trustDomain,
      RootPEMs: [rootPem],
    }));
    for (const peer of peers) for (const name of CALLERS) addCaller(`${peer.clusterId}/${name}`, await peer.issue(peer.serviceId(name)));
    for (const claimed of [uriIn(ca.clusterId, 'web'), uriIn('west', 'web')]) {
      for (const uris of [[claimed], [uriIn('east', 'web'), claimed]])
        addCaller(`east as ${uris.join()}`, await peers[0]!.craft([subjectAltNameExtension({ uris }, true)]));
    }
    const leaf = await ca.issue(ca.serviceId('api'));
    const shared = {
      Service: 'api',
      Datacenter: 'dc1',
      Registration: decode(nodeService, {
        Kind: 'connect-proxy',
        Port: 1,
        Proxy: { LocalServicePort: (app.address() as AddressInfo).port },
      }),
      Roots: { TrustDomain: ca.trustDomain, Roots: [{ RootCert: ca.rootPem }] },
      Leaf: { CertPEM: leaf.certPem, PrivateKeyPEM: leaf.keyPem },
      Mesh: null,
      Upstreams: {},
    };
    const built = [...SETS, ...EXPORTED_SETS.map((rules) => ({ ...rules, Peers }))].map((rules) =>
      buildResources({ ...shared, Inbound: { ...rules, Config: {}, JwtProviders: providersOf(rules) } } as unknown as ProxySnapshot),
    );
    const listeners = built.map((each, set) => ({
      ...each.listeners[0],
      name: String(set),
      address: { pipe: { path: join(folder, String(set)) } },
    }));
    const secrets = [...new Map(built.flatMap((each) => each.secrets).map((secret) => [secret.name, secret])).values()];
    writeFileSync(join(folder, 'envoy.json'), showingShadowResults(staticConfig({ ...built[0]!, listeners, secrets })));
    envoy = new TestProcess(ENVOY ?? '', ['--disable-hot-restart', '--concurrency', '1', '-c', join(folder, 'envoy.json')]);
    await until(
      async () => (await send(0, get('web'))) === '/',
      () => `Envoy listens:\n${envoy.output.slice(-3000)}`,
    );
  });

  afterAll(async () => {
    await envoy.stop('SIGKILL');
    app.close();
    rmSync(folder, { recursive: true });
  });

  const get = (caller: string, target = '/'): Question => ({ caller, method: 'GET', target, tiers: [], token: undefined });

  it('answers plain requests as the built-in evaluator does, also for names with special characters (CVE-2026-39350)', async () => {
    const counts = { allowed: 0, denied: 0, audited: 0, decidedByToken: 0 };
    for await (const { rules, question, forwarded } of answersTo(plainRequests)) {
      const decision = decisionOf(rules, { ...question, target: resolved(question.target) });
      const expected = decision?.verdict === 'allow';
      if ((forwarded !== undefined) !== expected) expect.fail(`expected ${expected}: ${JSON.stringify({ question, rules })}`);
      counts[expected ? 'allowed' : 'denied']++;
      if (expected !== oracle(rules, { ...question, target: resolved(question.target), token: undefined })) counts.decidedByToken++;
      if (!expected || rules.Protocol === 'tcp') continue;
      const isAudited = decision.shadowVerdict === 'deny';
      if ((lastShadowResult === 'denied') !== isAudited) expect.fail(`audited ${isAudited}: ${JSON.stringify({ question, rules })}`);
      if (isAudited) counts.audited++;
    }
    expect(counts.decidedByToken).toBeGreaterThan(10);
    expect(counts.audited).toBeGreaterThan(400);
    expect(Math.min(counts.allowed, counts.denied)).toBeGreaterThan(1500);
  });

  it('forwards no evasive request that the evaluator denies', async () => {
    let allowed = 0;
    for await (const { rules, question, forwarded: target } of answersTo(evasiveRequests)) {
      if (target === undefined) continue;
      allowed++;
      // Envoy joins the lines of a header that can count in the caller's favour, and forwards them so.
      const forms = question.tiers.length > 1 ? [question.tiers, [question.tiers.join()]] : [question.tiers];
      if (!forms.some((tiers) => oracle(rules, { ...question, target, tiers }))) expect.fail(JSON.stringify({ question, target, rules }));
    }
    expect(allowed).toBeGreaterThan(1000);
  });

  it.each(['another namespace', 'another trust domain'])('denies a caller of %s although the default allows', async (caller) => {
    expect(await send(0, get(caller))).toBeUndefined();
  });

  it('answers callers from peers as the evaluator does', async () => {
    const counts = { allowed: 0, denied: 0 };
    for (const [set, rules] of EXPORTED_SETS.entries()) {
      for (const [at, question] of fc.sample(plainRequests, { seed: seed + set, numRuns: 24 }).entries()) {
        const peer = CLUSTERS[at % 3]!;
        const route =
          rules.Protocol === 'tcp'
            ? { caller: `${peer}/${question.caller}` }
            : { caller: 'gateway', clientCert: relayed(peer, question.caller) };
        const forwarded = await send(SETS.length + set, { ...question, ...(peer !== '' && route) });
        const expected = oracle(rules, { ...question, peer, target: resolved(question.target) });
        if ((forwarded !== undefined) !== expected) expect.fail(`expected ${expected}: ${JSON.stringify({ peer, question, rules })}`);
        counts[expected ? 'allowed' : 'denied']++;
      }
    }
    expect(Math.min(counts.allowed, counts.denied)).toBeGreaterThan(200);
  });

  it("lets a peer's CA vouch neither for our services nor for those of another peer", async () => {
    expect([await send(SETS.length, get('web')), await send(SETS.length, get('west/web'))]).toEqual(['/', '/']);
    const forged = [...agents.keys()].filter((name) => name.startsWith('east as'));
    expect(await Promise.all(forged.map((caller) => send(SETS.length, get(caller))))).toEqual(Array(4).fill(undefined));
  });

  it('believes only the mesh gateway about the caller, and only with one identity', async () => {
    const claim = (caller: string, clientCert: string) => send(SETS.length + 1, { ...get(caller), clientCert });
    expect(await claim('gateway', relayed('west', 'web'))).toBe('/');
    expect(await claim('other', relayed('west', 'web'))).toBeUndefined();
    expect(await claim('gateway', `${relayed('east', 'web')};URI=${uriIn('west', 'web')}`)).toBeUndefined();
    expect(await claim('gateway', `${relayed('east', 'web')},${relayed('west', 'web')}`)).toBeUndefined();
    expect(await send(SETS.length + 1, get('gateway'))).toBeUndefined();
  });

  it.each([2, 3])('takes a path of only slashes for the root, in the set %i', async (set) => {
    const targets = ['/', '//', '///', '//.', '//ab'];
    expect(await Promise.all(targets.map((target) => send(set, get('web', target))))).toEqual([...Array(4).fill(undefined), '/ab']);
  });

  it('follows 200 permissions in their order, and lets harmless escapes pass', async () => {
    const targets = ['/198', '/199', '/%3199', '/199;v', '/a%20b%40c;v'];
    expect(await Promise.all(targets.map((target) => send(1, get('web', target))))).toEqual([
      '/198',
      undefined,
      undefined,
      undefined,
      targets[4],
    ]);
  });
});

function bearer(role: string, key: KeyObject): string {
  const signed = [{ alg: 'ES256' }, { iss: 'login', role }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `Bearer ${signed}.${sign('sha256', Buffer.from(signed), { key, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}

/** A snapshot has only the providers that its intentions name. */
function providersOf({ Intentions }: Rules): readonly object[] {
  return JSON.stringify(Intentions).includes(`"${LOGIN.Name}"`) ? [LOGIN] : [];
}

/** Makes each response tell the result of the shadow rules. */
function showingShadowResults(config: string): string {
  const header = { key: 'x-shadow', value: '%DYNAMIC_METADATA(envoy.filters.http.rbac:shadow_engine_result)%' };
  return JSON.stringify(JSON.parse(config), (key, value: object) =>
    key === 'route_config' ? { ...value, response_headers_to_add: [{ header }] } : value,
  );
}

/** Both proxies resolve dot segments before they decide. */
function resolved(target: string): string {
  return new URL(`http://api${target}`).pathname;
}
