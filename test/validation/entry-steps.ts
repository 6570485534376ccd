import { randomInteger, seededRandom } from '@lictor/base';

export interface Entry {
  readonly Kind: string;
  readonly Name: string;
  readonly [field: string]: unknown;
}

export interface Step {
  readonly entry: Entry;
  readonly isRemoval: boolean;
}

const STEPS = 30;
const KEYS = { Remote: { URI: 'http://127.0.0.1:1/keys' } };

/** Returns writes and removals of config entries that are valid on their own, and that often conflict with each other. */
export function stepsOf(seed: number): readonly Step[] {
  const random = seededRandom(seed);
  const pick = <T>(...items: readonly T[]): T => items[randomInteger(random, items.length)]!;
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
  return Array.from({ length: STEPS }, () => ({ entry: pick(...makers)(), isRemoval: random.float() < 0.15 }));
}
