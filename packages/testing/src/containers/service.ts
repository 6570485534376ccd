import type { LictorClient } from '@lictor/sdk';
import type { StartedNetwork, StartedTestContainer, TestContainer } from 'testcontainers';
import { poll } from '../readiness.ts';
import { type ServiceProtocol, setProtocol } from '../settings.ts';
import { HTTP_PORT } from './lictor-container.ts';
import type { StartedLictorContainer } from './started-lictor-container.ts';
import { GenericContainer, getContainerRuntimeClient, Wait } from './testcontainers.ts';

export interface ContainerServiceDefinition {
  readonly name: string;
  /** Your application's container, not yet started. The cluster sets its network. */
  readonly container: TestContainer;
  /** The port on which the application listens, inside its container. An application that only makes calls needs none. */
  readonly port?: number;
  /** The services that the application calls, each with the port on 127.0.0.1 at which it reaches them. Default: none. */
  readonly upstreams?: Readonly<Record<string, number>>;
  /** The protocol to write to the service's `service-defaults` entry. Default: the entry is left as it is. */
  readonly protocol?: ServiceProtocol;
  /** The instance's tags and metadata, by which the subsets of a resolver select it. Default: none. */
  readonly tags?: readonly string[];
  readonly meta?: Readonly<Record<string, string>>;
  /** The agent of the node on which the instance runs. Default: `cluster.agent`. */
  readonly agent?: StartedLictorContainer | undefined;
}

/** An application in the mesh. Its sidecar shares its network, as in a Kubernetes pod. */
export interface ContainerService {
  /** The ID of the instance at its agent. */
  readonly id: string;
  readonly agent: StartedLictorContainer;
  readonly container: StartedTestContainer;
  readonly sidecar: StartedTestContainer;
}

interface Placement {
  readonly agent: StartedLictorContainer;
  readonly network: StartedNetwork;
  readonly hasAcls: boolean;
}

const SIDECAR_PORT = 21000;
const READY_MS = 60_000;
const POLL_MS = 100;

/** Starts an application and its sidecar, and waits until callers can discover it. After a failure, both containers are removed. */
export async function startService(
  definition: ContainerServiceDefinition,
  { agent, network, hasAcls }: Placement,
): Promise<ContainerService> {
  const { name, protocol } = definition;
  await using client = agent.client();
  await using undo = new AsyncDisposableStack();
  const remove = async (started: StartedTestContainer): Promise<void> => void (await started.stop({ timeout: 0 }));
  if (protocol !== undefined) await setProtocol(client, name, protocol);
  const token = hasAcls ? await client.acl.tokens.create({ ServiceIdentities: [{ ServiceName: name }] }) : undefined;
  const container = undo.adopt(await definition.container.withNetwork(network).start(), remove);
  const id = `${name}-${container.getId().slice(0, 12)}`;
  await register(client, definition, id, container.getIpAddress(network.getName()));
  undo.defer(() => client.agent.deregisterService(id).catch(() => undefined));

  const { Config } = await (await getContainerRuntimeClient()).container.getById(agent.getId()).inspect();
  const starting = new GenericContainer(Config.Image)
    .withNetworkMode(`container:${container.getId()}`)
    .withEnvironment({
      CONSUL_HTTP_ADDR: `${agent.getIpAddress(network.getName())}:${HTTP_PORT}`,
      CONSUL_HTTP_TOKEN: token?.SecretID ?? '',
    })
    .withCommand(['connect', 'proxy', `-sidecar-for=${id}`])
    // The agent checks the sidecar, so the image's own health check is not awaited.
    .withWaitStrategy(Wait.forAll([]))
    .start();
  const sidecar = undo.adopt(await starting, remove);
  const isDiscoverable = async (): Promise<boolean> => {
    const { value } = await client.health.connect(name, { passingOnly: true });
    return value.some(({ Service }) => Service.ID === `${id}-sidecar-proxy`);
  };
  await poll(isDiscoverable, POLL_MS, performance.now() + READY_MS, `the sidecar of ${name} is not healthy after ${READY_MS} ms`);
  undo.move();
  return { id, agent, container, sidecar };
}

function register(client: LictorClient, definition: ContainerServiceDefinition, ID: string, Address: string): Promise<void> {
  const { name, port = 0, tags = [], meta = {}, upstreams = {} } = definition;
  const Upstreams = Object.entries(upstreams).map(([DestinationName, LocalBindPort]) => ({ DestinationName, LocalBindPort }));
  const Checks = [
    { Name: 'Sidecar listening', TCP: `${Address}:${SIDECAR_PORT}`, Interval: '1s', Timeout: '2s' },
    { Name: 'Application healthy', AliasService: ID },
  ];
  const SidecarService = { Port: SIDECAR_PORT, Checks, Proxy: { Upstreams } };
  return client.agent.registerService({ ID, Name: name, Address, Port: port, Tags: tags, Meta: meta, Connect: { SidecarService } });
}
