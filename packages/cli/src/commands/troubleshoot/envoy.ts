import { isObject } from '@lictor/base';
import { askAdmin } from '../proxy/admin.ts';
import { activeClusters, type EnvoyCluster, type ConfigDump, type EnvoyUpstream, findUpstreams } from './envoy-dump.ts';
import { type AdminProxy, type Destination, examineCertificates, type Finding, fault, good, presence, REMEDIES } from './diagnosis.ts';

interface Certificate {
  readonly expiration_time?: string;
  readonly subject_alt_names?: readonly { readonly uri?: string }[];
}

interface CertificatesPage {
  readonly certificates?: readonly { readonly ca_cert?: readonly Certificate[]; readonly cert_chain?: readonly Certificate[] }[];
}

interface ClustersPage {
  readonly cluster_statuses?: readonly {
    readonly name: string;
    readonly host_statuses?: readonly {
      readonly health_status?: { readonly eds_health_status?: string; readonly failed_outlier_check?: boolean };
    }[];
  }[];
}

interface StatsPage {
  readonly stats?: readonly { readonly value?: number }[];
}

const SPIFFE_ID = /spiffe:\/\/([^/"]+)\/ns\/[^/"]+\/dc\/([^/"]+)\/svc\/([^/"]+)/g;
/** Endpoints from DNS or from a static list have no status of their own, and are called too. */
const CALLED_STATUSES: ReadonlySet<string> = new Set(['HEALTHY', 'UNKNOWN', 'DEGRADED']);

/** The Envoy at this admin address. The texts of its findings are Consul's. */
export function envoyProxy(address: string, dump: ConfigDump): AdminProxy {
  const upstreams = findUpstreams(dump);
  return {
    upstreamIds: upstreams.flatMap(({ id }) => id || []),
    intercepted: upstreams.filter(({ ips }) => ips.length > 0),
    examine: async ({ id, ip }, nowMs) => {
      const [{ certificates = [] }, statuses, rejected, failed] = await Promise.all([
        readPage<CertificatesPage>(address, '/certs'),
        readPage<ClustersPage>(address, '/clusters?format=json'),
        sumCounters(address, 'update_rejected'),
        sumCounters(address, 'upstream_cx_connect_fail'),
      ]);
      const chain = certificates.flatMap((each) => each.cert_chain ?? []);
      const roots = certificates.flatMap((each) => each.ca_cert ?? []);
      const [own] = identitiesIn(chain);
      const matching = upstreams.filter((each) => (id === '' ? each.ips.includes(ip) : each.id === id));
      const clusters = activeClusters(dump);
      const called = matching.flatMap((each) => each.clusters).flatMap((name) => membersOf(clusters.get(name)) ?? name);
      const rejections = `Envoy has ${rejected} rejected configurations`;
      return {
        proxyId: dump.configs.find(({ bootstrap }) => bootstrap)?.bootstrap?.node?.id ?? '',
        service: own?.Service ?? '',
        ofProxy: [
          examineCertificates(chain.map(expiryOf), roots.map(expiryOf), nowMs),
          rejected === 0 ? good(rejections) : fault(rejections, REMEDIES.configuration),
          good(`Envoy has detected ${failed} connection failure(s)`),
        ],
        ofUpstream: examineUpstream(`upstream ${JSON.stringify(id || ip)}`, matching, clusters, healthyClusters(statuses)),
        // A cluster's TLS settings name the identities that it accepts, which are exactly the services that it calls.
        destinations: identitiesIn(called.map((name) => clusters.get(name)?.transport_socket)).filter(
          (each) => each.trustDomain === own?.trustDomain,
        ),
      };
    },
  };
}

function examineUpstream(
  subject: string,
  matching: readonly EnvoyUpstream[],
  clusters: ReadonlyMap<string, EnvoyCluster>,
  healthy: ReadonlySet<string>,
): Finding[] {
  const routes = matching.flatMap(({ hasRoutes }) => hasRoutes ?? []);
  const names = [...new Set(matching.flatMap((each) => each.clusters))];
  const examineCluster = (name: string): Finding[] => {
    const cluster = clusters.get(name);
    const quoted = JSON.stringify(name);
    const found = presence(cluster !== undefined, `cluster ${quoted} for ${subject}`, REMEDIES.upstream);
    if (cluster === undefined) return [found];
    if (cluster.type === 'ORIGINAL_DST')
      return [found, good(`Cluster ${quoted} is a passthrough cluster, skipping endpoint healthiness check`)];
    const members = membersOf(cluster);
    const endpoints = `healthy endpoints for ${members === undefined ? '' : 'aggregate '}cluster ${quoted} for ${subject}`;
    return [
      found,
      presence(
        (members ?? [name]).some((each) => healthy.has(each)),
        endpoints,
        REMEDIES.endpoints,
      ),
    ];
  };
  return [
    presence(matching.length > 0, `listener for ${subject}`, REMEDIES.upstream),
    ...(routes.length === 0 ? [] : [presence(!routes.includes(false), `route for ${subject}`, REMEDIES.upstream)]),
    ...(names.length === 0 ? [fault('No clusters found on route or listener', [])] : names.flatMap(examineCluster)),
  ];
}

/** The names of the clusters that have an endpoint which Envoy calls. */
function healthyClusters({ cluster_statuses: clusters = [] }: ClustersPage): ReadonlySet<string> {
  const healthy = clusters.filter(({ host_statuses: hosts = [] }) =>
    hosts.some(
      ({ health_status: health }) => CALLED_STATUSES.has(health?.eds_health_status ?? 'UNKNOWN') && health?.failed_outlier_check !== true,
    ),
  );
  return new Set(healthy.map(({ name }) => name));
}

/** Returns undefined for a cluster that is no aggregate. */
function membersOf(cluster: EnvoyCluster | undefined): readonly string[] | undefined {
  return cluster?.cluster_type?.typed_config?.clusters;
}

/** The SPIFFE IDs of services anywhere in these parts of a page. */
function identitiesIn(parts: readonly unknown[]): (Destination & { readonly trustDomain: string })[] {
  return Array.from(JSON.stringify(parts).matchAll(SPIFFE_ID), ([, trustDomain = '', Datacenter = '', name = '']) => ({
    trustDomain,
    Datacenter,
    Service: decodeURIComponent(name),
  }));
}

function expiryOf({ expiration_time: time = '' }: Certificate): number {
  return Date.parse(time);
}

async function sumCounters(address: string, filter: string): Promise<number> {
  const { stats = [] } = await readPage<StatsPage>(address, `/stats?format=json&type=Counters&filter=${filter}`);
  return stats.reduce((sum, { value = 0 }) => sum + value, 0);
}

async function readPage<Page>(address: string, path: string): Promise<Page> {
  const { status, body } = await askAdmin(address, path);
  if (status !== 200 || !isObject(body)) throw new Error(`Envoy has no JSON at ${path} (status ${status})`);
  return body as Page;
}
