import type { ExposePath, ServiceAddress } from '@lictor/protocol/internal';
import { link } from '../../api/location.ts';
import { Empty } from '../../components/empty.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Page, Tabs } from '../../components/page.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Code, Facts, NodeLink, Notice, ServiceLink, Tags } from '../../components/values.tsx';
import { formatAddress, formatJson } from '../../text/format.ts';
import { CheckTable } from './checks.tsx';
import { useDeployment } from './deployment.ts';
import { addressOf, checksOf, type Instance, isProxy, type Registration } from './instance-health.ts';
import { InstanceHealth, instanceLink } from './instances.tsx';
import { Metadata } from './metadata.tsx';
import { NodeActions } from './node-actions.tsx';
import { ProxyCard } from './proxy.tsx';
import { Upstreams } from './upstreams.tsx';

const TABS = {
  'health-checks': 'Checks',
  upstreams: 'Upstreams',
  'exposed-paths': 'Exposed paths',
  addresses: 'Addresses',
  metadata: 'Metadata',
};

const PATH_COLUMNS: readonly Column<ExposePath>[] = [
  { name: 'Path', value: ({ Path }) => Path },
  { name: 'Protocol', value: ({ Protocol }) => Protocol || 'http' },
  { name: 'Port of the proxy', value: ({ ListenerPort }) => ListenerPort },
  { name: 'Port of the application', value: ({ LocalPathPort }) => LocalPathPort },
];

const ADDRESS_COLUMNS: readonly Column<[tag: string, address: ServiceAddress]>[] = [
  { name: 'Tag', value: ([tag]) => tag },
  { name: 'Address', value: ([, { Address, Port }]) => formatAddress(Address, Port) },
];

export function InstancePage({ service, node, id, tab }: { service: string; node: string; id: string; tab: string }) {
  const answer = useDeployment(service);
  const instance = answer.value?.instances.find(({ Node, Service }) => Node.Node === node && Service.ID === id);
  return (
    <Page
      title={id}
      parents={[
        ['Services', link('services')],
        [service, link('services', service)],
      ]}
      actions={instance && <NodeActions node={node} service={instance.Service} checks={instance.Checks} />}
    >
      <Loaded answer={answer} what="instances or sidecars">
        {() => (instance ? <Details instance={instance} tab={tab} /> : <Notice>This instance is not registered.</Notice>)}
      </Loaded>
    </Page>
  );
}

function Details({ instance, tab }: { instance: Instance; tab: string }) {
  const { Node, Service } = instance;
  const current = Object.hasOwn(TABS, tab) ? tab : 'health-checks';
  const proxies = Service.Kind ? [instance] : instance.sidecars;
  return (
    <>
      <div class="card summary">
        <Facts
          of={{
            Health: <InstanceHealth of={instance} />,
            Node: <NodeLink name={Node.Node} />,
            Address: addressOf(instance),
            Kind: Service.Kind || (Service.Connect?.Native && 'native'),
            'Proxy for': isProxy(instance) && <ServiceLink name={Service.Proxy.DestinationServiceName} />,
            Tags: Service.Tags?.length > 0 && <Tags of={Service.Tags} />,
          }}
        />
        {proxies.map((proxy) => (
          <ProxyCard key={proxy.Service.ID} proxy={proxy} isSidecar={proxy !== instance} />
        ))}
      </div>
      <Tabs tabs={TABS} current={current} href={(each) => instanceLink(Service.Service, Node.Node, Service.ID, each)} />
      {current === 'health-checks' && <CheckTable checks={checksOf([instance])} />}
      {current === 'upstreams' && <Upstreams proxies={proxies.filter(isProxy)} />}
      {current === 'exposed-paths' && <ExposedPaths proxies={proxies} />}
      {current === 'addresses' && <Addresses instance={instance} />}
      {current === 'metadata' && (
        <>
          <Metadata of={Service.Meta} block="meta" />
          <details>
            <summary>Registration</summary>
            <Code>{formatJson(Service)}</Code>
          </details>
        </>
      )}
    </>
  );
}

function ExposedPaths({ proxies }: { proxies: readonly Registration[] }) {
  const empty = (
    <Empty title="No exposed paths">
      The block <code>proxy.expose</code> of a sidecar's definition opens paths, such as <code>/metrics</code>, to callers outside the mesh.
    </Empty>
  );
  const paths = proxies.flatMap(({ Service }) => Service.Proxy?.Expose?.Paths ?? []);
  return <Table what="exposed paths" rows={paths} columns={PATH_COLUMNS} empty={empty} id={formatJson} />;
}

function Addresses({ instance }: { instance: Instance }) {
  const empty = (
    <Empty title="No tagged addresses">
      The block <code>tagged_addresses</code> of the service's definition gives it further addresses, such as one for the WAN.
    </Empty>
  );
  const addresses = Object.entries(instance.Service.TaggedAddresses ?? {});
  return <Table what="addresses" rows={addresses} columns={ADDRESS_COLUMNS} empty={empty} id={([tag]) => tag} />;
}
