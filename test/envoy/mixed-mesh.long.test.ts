import { once } from 'node:events';
import { connect } from 'node:net';
import { join as joinPath } from 'node:path';
import type { Duplex } from 'node:stream';
import { createTestCa } from '@lictor/pki/testing';
import type { CaRoots, IssuedCert } from '@lictor/protocol/internal';
import { createClient } from '@lictor/sdk';
import { join } from '@lictor/sdk/connect';
import { pace } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { findConsul } from '../support/consul.ts';
import { freePorts, until } from '../support/process.ts';
import { ask, createEchoApp } from '../traffic/support/apps.ts';
import { ENVOY, TestMesh } from '../traffic/support/mesh.ts';
import { HeldConnection } from './support/held-connection.ts';

const CONSUL = findConsul();
/** One service for each kind of member. Each calls all four. */
const MEMBERS = ['envoy', 'built-in', 'consul-proxy', 'program'] as const;
type Member = (typeof MEMBERS)[number];
const PAIRS = MEMBERS.flatMap((from) => MEMBERS.map((to) => ({ from, to, name: `${from} => ${to}` })));
const NO_IDLE_TIMEOUT = { keepAliveTimeout: 0 };

describe.skipIf(ENVOY === undefined || CONSUL === undefined)(
  "Envoy, the built-in proxy, Consul's proxy and a Node program in one mesh",
  () => {
    const callers = new Map<Member, (to: Member) => Promise<string>>();
    const dialers = new Map<Member, (to: Member) => Promise<Duplex> | Duplex>();
    /** One long connection for each allowed pair, by the pair's name. */
    const held = new Map<string, HeldConnection>();
    const cleanUps: (() => unknown)[] = [];
    let servers: TestAgent[];
    /** Consul's proxy asks its agent about every connection, so it has one of its own, which is never restarted. */
    let consulNode: TestMesh;
    let node: TestMesh;
    let denied: readonly string[] = [];

    function start(agent: TestAgent): Promise<TestAgent> {
      const role = servers.includes(agent) ? ['-server', '-bootstrap-expect=3', '-hcl=performance { raft_multiplier = 2 }'] : [];
      const joins = servers.map(({ ports }) => `-retry-join=127.0.0.1:${ports['serf-lan']}`);
      const own = [
        `-node=node-${agent.ports.http}`,
        `-data-dir=${joinPath(agent.folder, 'data')}`,
        '-bind=127.0.0.1',
        '-retry-interval=1s',
      ];
      // A node that gossip declares failed rightly loses its traffic, and on a busy machine a restart can take that long.
      return agent.start(...role, ...joins, ...own, '-hcl=connect { enabled = true } gossip_lan { suspicion_mult = 60 }');
    }

    /** The pairs whose call has another result than the intentions say. */
    async function wrongPairs(pairs = PAIRS): Promise<string[]> {
      const answers = await Promise.all(pairs.map(({ from, to }) => callers.get(from)!(to).catch(String)));
      return pairs.flatMap(({ to, name }, at) =>
        answers[at]!.includes(`"app":"${to}"`) === denied.includes(name) ? `${name}: ${answers[at]}` : [],
      );
    }

    /** The held connections that no longer carry a request. */
    async function brokenConnections(): Promise<string[]> {
      const lines = await Promise.all(
        [...held].map(async ([name, each]) => ((await each.ask()) ? [] : [`${name}: the connection has ended`])),
      );
      return lines.flat();
    }

    function closeHeld(): void {
      for (const connection of held.values()) connection.close();
      held.clear();
    }

    /** Calls over new and held connections, from before the event until after it. */
    async function wrongDuring(event: () => Promise<unknown>, pairs = PAIRS): Promise<string[]> {
      const wrong = await wrongPairs(pairs);
      let roundsLeft = Number.POSITIVE_INFINITY;
      const load = async (): Promise<void> => {
        for (; roundsLeft-- > 0; await pace()) wrong.push(...(await wrongPairs(pairs)), ...(await brokenConnections()));
      };
      await Promise.all([load(), event().finally(() => (roundsLeft = 5))]);
      return [...new Set(wrong)];
    }

    /** Each member denies the one that comes `distance` places after it. The pairs that stay allowed must not notice. */
    function deny(distance: number): Promise<string[]> {
      const next = PAIRS.filter(({ from, to }) => MEMBERS[(MEMBERS.indexOf(to) + distance) % MEMBERS.length] === from);
      const unchanged = PAIRS.filter((pair) => !next.includes(pair) && !denied.includes(pair.name));
      return wrongDuring(async () => {
        denied = next.map(({ name }) => name);
        const entries = next.map(({ from, to }) => ({ Kind: 'service-intentions', Name: to, Sources: [{ Name: from, Action: 'deny' }] }));
        await until(() => node.write(...entries).then(() => true), 'a leader has stored the intentions', { retryErrors: true });
        await expect.poll(() => wrongPairs()).toEqual([]);
      }, unchanged);
    }

    beforeAll(async () => {
      const agents = await Promise.all(Array.from({ length: 5 }, () => TestAgent.create()));
      servers = agents.slice(0, 3);
      [node, consulNode] = [new TestMesh(agents[3]!, 'built-in'), new TestMesh(agents[4]!, 'built-in')];
      cleanUps.push(() => Promise.all([node, consulNode, ...servers].map((each) => each.stop())));
      await Promise.all(agents.map(start));
      node.drainSeconds = 600;
      for (const name of ['envoy', 'built-in', 'consul-proxy'] as const) {
        const [Port, ...ports] = await freePorts(MEMBERS.length + 1);
        const Proxy = { Upstreams: MEMBERS.map((DestinationName, at) => ({ DestinationName, LocalBindPort: ports[at] })) };
        callers.set(name, async (to) => (await ask(ports[MEMBERS.indexOf(to)]!)).text);
        dialers.set(name, (to) => connect(ports[MEMBERS.indexOf(to)]!, '127.0.0.1'));
        const mesh = name === 'consul-proxy' ? consulNode : node;
        await mesh.put('/v1/agent/service/register', {
          Name: name,
          Port: await mesh.listen(Object.assign(createEchoApp(name), NO_IDLE_TIMEOUT)),
          Connect: { SidecarService: { Port, Proxy } },
        });
        if (name === 'consul-proxy') mesh.agent.spawn(CONSUL ?? '', 'connect', 'proxy', '-sidecar-for', name);
        else await mesh.run(`${name}-sidecar-proxy`, name === 'envoy' ? 'Envoy' : name);
      }
      const client = createClient({ address: node.agent.address });
      const program = await join('program', { client });
      cleanUps.unshift(() => program.close({ drainMs: 0 }).then(() => client.close()));
      const app = program.createServer((_request, response) => response.end('{"app":"program"}'));
      await once(Object.assign(app, NO_IDLE_TIMEOUT).listen(0, '127.0.0.1'), 'listening');
      dialers.set('program', (to) => program.connect(to));
      callers.set('program', async (to) => {
        const socket = await program.connect(to);
        socket.write('GET / HTTP/1.0\r\n\r\n');
        return (await socket.toArray()).join('');
      });
    }, 300_000);
    afterAll(async () => {
      closeHeld();
      for (const cleanUp of cleanUps) await cleanUp();
    });

    it('call each other', () => expect.poll(() => wrongPairs()).toEqual([]));

    it('follow changes of intentions', async () => expect([await deny(1), await deny(2)]).toEqual([[], []]));

    it('open a long connection for each allowed pair', async () => {
      for (const { from, to, name } of PAIRS) {
        if (!denied.includes(name)) held.set(name, new HeldConnection(await dialers.get(from)!(to), to));
      }
      expect([held.size, await brokenConnections()]).toEqual([12, []]);
    });

    it('lose no allowed call or connection and pass no denied call while the CA rotates', async () => {
      const serialOf = async (name: Member) =>
        (await (name === 'consul-proxy' ? consulNode : node).agent.json<IssuedCert>(`/v1/agent/connect/ca/leaf/${name}`)).SerialNumber;
      const before = await Promise.all(MEMBERS.map(serialOf));
      const { TrustDomain } = await node.agent.json<CaRoots>('/v1/connect/ca/roots');
      const ca = await createTestCa({ clusterId: TrustDomain.replace('.consul', ''), nowMs: Date.now() - 60_000 });
      const rotate = async (): Promise<void> => {
        await node.put('/v1/connect/ca/configuration', {
          Provider: 'consul',
          Config: { PrivateKey: ca.signer.key.pem.reveal(), RootCert: ca.rootPem },
        });
        for (const name of MEMBERS) await until(async () => !before.includes(await serialOf(name)), `${name} has a new certificate`);
        const serial = (await serialOf('envoy')).replaceAll(':', '').replace(/^0+/, '');
        await expect.poll(() => node.admin('envoy-sidecar-proxy', '/certs')).toMatch(new RegExp(`"serial_number": "0*${serial}"`));
      };
      expect(await wrongDuring(rotate)).toEqual([]);
    });

    it('do so while one server after the other restarts', async () => {
      const restartAll = async (): Promise<void> => {
        for (const server of servers) await server.process.stop('SIGTERM').then(() => start(server));
      };
      expect(await wrongDuring(restartAll)).toEqual([]);
    });

    it('do so while their agent is killed and comes back, and follow intentions afterwards', async () => {
      const restart = async (): Promise<void> => {
        await node.agent.process.stop('SIGKILL');
        await start(node.agent);
        await expect.poll(() => node.admin('envoy-sidecar-proxy', '/stats?filter=connected_state')).toContain(': 1');
      };
      expect(await wrongDuring(restart)).toEqual([]);
      // The next intentions deny some of these pairs, which rightly ends their connections.
      closeHeld();
      expect(await deny(3)).toEqual([]);
    });
  },
);
