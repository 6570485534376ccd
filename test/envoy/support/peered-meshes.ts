import { freePorts, until } from '../../support/process.ts';
import { type ProxyKind, TestMesh } from '../../traffic/support/mesh.ts';

const QUICK_ROTATION = '-hcl=connect { test_ca_leaf_root_change_spread = "100ms" }';

/** A mesh whose server peers can dial. */
export async function startPeerable(kind: ProxyKind, datacenter: string, ...flags: readonly string[]): Promise<TestMesh> {
  const [port] = await freePorts(1);
  return TestMesh.startWith(kind, `-datacenter=${datacenter}`, `-grpc-tls-port=${port}`, QUICK_ROTATION, ...flags);
}

/** Each mesh comes with the name that it gives to the other. */
export async function peerMeshes(
  [acceptor, diallerName]: readonly [TestMesh, string],
  [dialler, acceptorName]: readonly [TestMesh, string],
): Promise<void> {
  const post = (body: object): RequestInit => ({ method: 'POST', body: JSON.stringify(body) });
  const token = await acceptor.agent.json<object>('/v1/peering/token', post({ PeerName: diallerName }));
  await dialler.agent.json('/v1/peering/establish', post({ PeerName: acceptorName, ...token }));
  await until(
    async () => (await dialler.agent.json<{ State: string }>(`/v1/peering/${acceptorName}`)).State === 'ACTIVE',
    () => `the peering is active:\n${dialler.agent.process.output.slice(-2000)}`,
  );
}

export function exportsTo(Peer: string, ...names: readonly string[]): object {
  return { Kind: 'exported-services', Name: 'default', Services: names.map((Name) => ({ Name, Consumers: [{ Peer }] })) };
}
