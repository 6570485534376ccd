import { joinHostPort } from '@lictor/base';
import { schema } from '@lictor/protocol/internal';
import { fields, requestJson } from '../json.ts';
import { readPages, type Search, urlBelow } from '../search.ts';
import { connectionOf } from './connection.ts';

/** Its value is the name or the number of the port at which a pod is joined. */
const PORT_ANNOTATION = 'consul.hashicorp.com/auto-join-port';
const PODS_PER_PAGE = 100;
const MAX_PORT = 65_535;

const { integer, list, record, string } = schema;
const pod = fields({
  metadata: fields({ annotations: record(string()) }),
  spec: fields({ containers: list(fields({ ports: list(fields({ name: string(), containerPort: integer(), hostPort: integer() })) })) }),
  status: fields({ phase: string(), podIP: string(), hostIP: string(), conditions: list(fields({ type: string(), status: string() })) }),
});
const podPage = fields({ items: list(pod), metadata: fields({ continue: string() }) });
type Pod = schema.Infer<typeof pod>;

/** Returns the addresses of the selected pods that run and are ready. */
export async function discoverK8s(search: Search): Promise<readonly string[]> {
  const { namespace, label_selector: labelSelector, field_selector: fieldSelector, host_network: hostNetwork } = search.args;
  const usesHost = /^(?:1|t|true)$/i.test(hostNetwork ?? '');
  if (hostNetwork && !usesHost && !/^(?:0|f|false)$/i.test(hostNetwork)) throw new Error('host_network must be true or false');
  const connection = await connectionOf(search);
  return readPages('the list of pods', async (next) => {
    const query = { labelSelector, fieldSelector, limit: String(PODS_PER_PAGE), continue: next };
    const url = urlBelow(connection.url, ['api', 'v1', 'namespaces', namespace || 'default', 'pods'], query);
    const { items, metadata } = await requestJson(podPage, { ...connection, url });
    return { items: items.filter(isReady).flatMap((item) => addressOf(item, usesHost) ?? []), next: metadata.continue };
  });
}

/** A running pod without the condition `Ready` counts as ready. */
function isReady({ status: { phase, conditions } }: Pod): boolean {
  return phase === 'Running' && conditions.every(({ type, status }) => type !== 'Ready' || status === 'True');
}

/** A pod has no address while it lacks an IP address, or the port that its annotation names. */
function addressOf({ metadata, spec, status }: Pod, usesHost: boolean): string | undefined {
  const ip = usesHost ? status.hostIP : status.podIP;
  const annotation = metadata.annotations[PORT_ANNOTATION];
  if (ip === '') return undefined;
  if (!annotation) return ip;
  const named = spec.containers
    .flatMap(({ ports }) => ports.filter(({ name }) => name === annotation))
    .map(({ hostPort, containerPort }) => (usesHost ? hostPort : containerPort));
  const port = [...named, Number(annotation)].find((number) => Number.isInteger(number) && number > 0 && number <= MAX_PORT);
  return port === undefined ? undefined : joinHostPort(ip, port);
}
