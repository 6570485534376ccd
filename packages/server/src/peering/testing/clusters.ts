import { PassThrough } from 'node:stream';
import { parseHostPort, seededRandom } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import type { Peering } from '@lictor/protocol/internal';
import type { ServerConfig } from '../../config.ts';
import { registration } from '../../testing/endpoints.ts';
import { untilPeeringCertificate } from '../../testing/peering-certificate.ts';
import { createTestServer, type TestServer } from '../../testing/server.ts';
import type { PeerChannel } from '../context.ts';

const STEP_MS = 50;
const MAX_STEPS = 4000;

/** Clusters of one server each, with one fake clock and channels in memory. A cluster's name is its datacenter, its host and its name as a peer. */
export class TestPeers {
  readonly clock = new FakeClock();
  readonly #clusters = new Map<string, TestPeer>();
  readonly #pipes: PassThrough[] = [];
  #isCut = false;
  /** Whether the answers on new channels are lost, while the requests arrive. */
  losesAnswers = false;

  async add(name: string, config: Partial<ServerConfig> = {}): Promise<TestPeer> {
    const deps = { clock: this.clock, random: seededRandom(this.#clusters.size + 1), dialPeer: (address: string) => this.dial(address) };
    const cluster = new TestPeer(name, await createTestServer({ datacenter: name, ...config }, deps));
    this.#clusters.set(name, cluster);
    return cluster;
  }

  dial(address: string): PeerChannel {
    const [there, back] = [new PassThrough({ objectMode: true }), new PassThrough({ objectMode: true })];
    this.#pipes.push(there, back);
    const port = this.#isCut ? undefined : this.#clusters.get(parseHostPort(address)?.host ?? '')?.server.peering;
    if (port === undefined) back.end();
    else if (this.losesAnswers) port.accept({ ...channelOf(there, back), send: () => Promise.resolve() });
    else port.accept(channelOf(there, back));
    return channelOf(back, there);
  }

  async connect(acceptor: TestPeer, dialler: TestPeer): Promise<void> {
    await dialler.establish(acceptor.name, await acceptor.tokenFor(dialler.name));
    await this.until(async () => (await dialler.stateOf(acceptor.name)) === 'ACTIVE');
    for (const { server, name } of [acceptor, dialler]) await untilPeeringCertificate(server, name);
  }

  /** Ends all channels, and lets no new one through until the returned function is called. */
  cut(): () => void {
    this.#isCut = true;
    for (const pipe of this.#pipes.splice(0)) pipe.destroy();
    return () => (this.#isCut = false);
  }

  /** Moves the clock until `check` neither throws nor returns false. */
  async until(check: () => unknown): Promise<void> {
    for (let step = 0; step < MAX_STEPS; step++) {
      if (
        (await Promise.resolve()
          .then(check)
          .catch(() => false)) !== false
      )
        return;
      await this.clock.advance(STEP_MS);
    }
    if ((await check()) === false) throw new Error(`never true: ${String(check)}`);
  }

  async stop(): Promise<void> {
    for (const { server } of this.#clusters.values()) await server.stop();
  }
}

export class TestPeer {
  readonly name: string;
  readonly server: TestServer;
  readonly call: TestServer['port']['call'];

  constructor(name: string, server: TestServer) {
    this.name = name;
    this.server = server;
    this.call = (...call) => server.port.call(...call);
  }

  async tokenFor(PeerName: string): Promise<string> {
    return (await this.call('Peering.GenerateToken', { PeerName, Partition: '', Meta: {}, ServerExternalAddresses: [`${this.name}:8503`] }))
      .value;
  }

  async establish(PeerName: string, PeeringToken: string): Promise<void> {
    await this.call('Peering.Establish', { PeerName, PeeringToken, Partition: '', Meta: {} });
  }

  async peering(name: string): Promise<Peering | null> {
    return (await this.call('Peering.Read', { name })).value;
  }

  async stateOf(name: string): Promise<string | undefined> {
    return (await this.peering(name))?.State;
  }

  async register(Service: Readonly<Record<string, unknown>>, Status = 'passing'): Promise<void> {
    const id = Service['ID'] ?? Service['Service'];
    await this.call(
      'Catalog.Register',
      registration({ Node: 'n', Service, Check: { CheckID: id, ServiceID: id, Status, Output: 'private' } }),
    );
  }

  async deregister(ServiceID: string): Promise<void> {
    await this.call('Catalog.Deregister', { Node: 'n', ServiceID, CheckID: '', Datacenter: '', Namespace: '', Partition: '' });
  }

  async export(Peer: string, ...names: readonly string[]): Promise<void> {
    const Services = names.map((Name) => ({ Name, Consumers: [{ Peer }] }));
    await this.call('ConfigEntry.Apply', { entry: { Kind: 'exported-services', Name: 'default', Services } });
  }

  /** `id status` for each instance. An empty `peer` lists the local ones. */
  async instances(peer: string, service: string): Promise<readonly string[]> {
    const { value } = await this.call('Health.ServiceNodes', { service, peer });
    return value.map(({ Service, Checks }) => `${Service.ID} ${Checks.map(({ Status }) => Status).join()}`);
  }
}

function channelOf(incoming: PassThrough, outgoing: PassThrough): PeerChannel {
  return { incoming, send: (message) => new Promise((resolve) => outgoing.write(message, () => resolve())), close: () => outgoing.end() };
}
