import { randomInteger, seededRandom } from '@lictor/base';

export interface Entry {
  readonly Kind: string;
  readonly Name: string;
  readonly [field: string]: unknown;
}

export interface Step {
  readonly entry: Entry;
  readonly isRemoval: boolean;
  /** The body of a catalog registration that precedes the change of the entry. */
  readonly registration: object;
}

type Picker = <T>(...items: readonly T[]) => T;

const STEPS = 30;
const KEYS = { Remote: { URI: 'http://127.0.0.1:1/keys' } };

/** Returns writes and removals of config entries that are valid on their own, and that often conflict with each other. */
export function stepsOf(seed: number): readonly Step[] {
  const random = seededRandom(seed);
  const pick: Picker = (...items) => items[randomInteger(random, items.length)]!;
  const service = (): string => pick('a', 'a', 'b', 'b', 'c');
  const protocol = (): string => pick('tcp', 'http', 'http', 'http', 'grpc');
  const mode = (): string => pick('', '', '', '', 'permissive');
  const resolver = (): Entry => ({
    Kind: 'service-resolver',
    Name: service(),
    ...pick<object>(
      { Redirect: { Service: service() } },
      { Redirect: { Service: service(), Datacenter: 'dc2' } },
      { Failover: { '*': pick<object>({ Service: service() }, { Datacenters: ['dc2'] }) } },
      { Subsets: { v1: { Filter: 'Service.Port == 1' } } },
    ),
  });
  const destination = () => ({ Service: service(), ServiceSubset: pick('', '', 'v1') });
  const source = () => pick<object>({ Action: 'allow' }, { Permissions: [{ Action: 'allow', HTTP: { PathPrefix: '/' } }] });
  const jwt = () => pick(undefined, { Providers: [{ Name: pick('okta', 'Okta') }] });
  const listener = () => ({ Port: 80, Protocol: pick('tcp', protocol()), Services: [{ Name: service() }] });
  const makers: readonly (() => Entry)[] = [
    resolver,
    resolver,
    () => ({ Kind: 'proxy-defaults', Name: 'global', Config: { protocol: protocol() }, MutualTLSMode: mode() }),
    () => ({
      Kind: 'service-defaults',
      Name: service(),
      Protocol: protocol(),
      MutualTLSMode: mode(),
      ExternalSNI: pick('', '', '', 'x.test'),
    }),
    () => ({ Kind: 'service-router', Name: service(), Routes: [{ Destination: destination() }] }),
    () => ({ Kind: 'service-splitter', Name: service(), Splits: [{ Weight: 100, ...destination() }] }),
    () => ({ Kind: 'service-intentions', Name: service(), JWT: jwt(), Sources: [{ Name: 'web', ...source() }] }),
    () => ({ Kind: 'jwt-provider', Name: 'okta', JSONWebKeySet: KEYS }),
    () => ({ Kind: 'mesh', Name: 'mesh', AllowEnablingPermissiveMutualTLS: pick(true, false) }),
    () => ({ Kind: 'exported-services', Name: 'default', Services: [{ Name: service(), Consumers: [{ Peer: 'east' }] }] }),
    () => ({ Kind: 'ingress-gateway', Name: pick('door', 'gate'), Listeners: [listener()] }),
    () => ({ Kind: 'terminating-gateway', Name: pick('exit', 'gate'), Services: [{ Name: service() }] }),
  ];
  const changes = Array.from({ length: STEPS }, () => ({ entry: pick(...makers)(), isRemoval: random.float() < 0.15 }));
  return changes.map((change) => ({ ...change, registration: registrationOf(pick) }));
}

/** Returns a registration whose node, instance and check often conflict with earlier ones, or with the rules for the instance's kind. */
function registrationOf(pick: Picker): object {
  const upstream = () => ({ DestinationName: pick('a', 'b', 'c', 'd', 'e', '*', ''), LocalBindPort: pick(1, 2, 3, 4, 5, 0) });
  const proxy = () => ({
    DestinationServiceName: pick('a', 'a', 'b', 'b', 'c', '*', ''),
    Upstreams: pick([], [upstream()], [upstream(), upstream()]),
  });
  const gateway = pick('ingress-gateway', 'terminating-gateway', 'mesh-gateway', 'api-gateway');
  const role = pick<object>(
    { Service: pick('a', 'b', 'C'), Connect: { Native: pick(false, true) } },
    { Service: 'sidecar', Kind: 'connect-proxy', Proxy: proxy(), Connect: { Native: pick(false, false, false, true) } },
    { Service: pick('door', 'gate', 'exit'), Kind: gateway, Proxy: pick<object>({}, {}, proxy()) },
  );
  return {
    Node: pick('n1', 'n1', 'N1', 'n2'),
    ID: pick('', `00000000-0000-4000-8000-00000000000${pick(1, 2, 3)}`),
    Address: '127.0.0.9',
    SkipNodeUpdate: pick(false, false, true),
    Service: { ID: pick('', 'one', 'two'), Port: pick(80, 80, 80, 0), ...role },
    Check: { CheckID: pick('alive', 'serfHealth'), ServiceID: pick('', '', '', 'one'), Status: pick('passing', 'critical') },
  };
}
