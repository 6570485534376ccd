// The services of a shop of ordinary size. Each kind of trouble that the UI must show occurs once:
//
// - `checkout` has the subsets v1 (two instances) and v2 (one), split 90 to 10. v2 is slower and fails every tenth request.
// - `recommendations` fails four of five requests, and `shipping` one of twenty.
// - `reports` is denied all calls to `postgres`. `support` may read `billing` but not write to it, so half of its calls are denied.
// - The sidecar of `search-2` is dead, while its application passes. The check of `sms` has a warning.
// - `admin` declares the upstreams `ledger` (allowed) and `vault` (denied), and calls neither.

export interface PlannedInstance {
  readonly id: string;
  readonly version: string;
  readonly delayMs: number;
  /** The instance answers 500 to this many of every 20 requests. */
  readonly failures: number;
  readonly hasDeadSidecar: boolean;
}

/** What each service calls. */
export const UPSTREAMS: Readonly<Record<string, readonly string[]>> = {
  web: ['api', 'auth', 'images'],
  mobile: ['api', 'auth'],
  admin: ['orders', 'users', 'ledger', 'vault'],
  support: ['tickets', 'billing'],
  reports: ['postgres', 'warehouse'],
  partners: ['products'],
  api: ['products', 'search', 'cart', 'checkout', 'recommendations', 'reviews', 'users'],
  auth: ['users', 'sessions'],
  images: ['storage'],
  products: ['inventory', 'pricing', 'mysql'],
  search: ['elasticsearch'],
  cart: ['redis', 'pricing'],
  checkout: ['orders', 'payments', 'shipping', 'tax'],
  recommendations: ['features', 'products'],
  reviews: ['ratings', 'moderation', 'mongodb'],
  users: ['postgres'],
  sessions: ['redis'],
  tickets: ['mongodb', 'notifications'],
  billing: ['invoices', 'ledger'],
  orders: ['postgres', 'notifications', 'kafka'],
  payments: ['fraud', 'ledger', 'vault'],
  shipping: ['carriers', 'inventory'],
  inventory: ['mysql'],
  pricing: ['promotions', 'currency'],
  notifications: ['email', 'sms'],
  invoices: ['storage'],
  fraud: ['features'],
  ledger: ['postgres'],
  warehouse: ['kafka'],
  features: ['redis'],
  ratings: ['mongodb'],
  tax: [],
  moderation: [],
  carriers: [],
  promotions: [],
  currency: [],
  email: [],
  sms: [],
  storage: [],
  vault: [],
  elasticsearch: [],
  postgres: [],
  mysql: [],
  redis: [],
  mongodb: [],
  kafka: [],
};

export const TCP_SERVICES = ['postgres', 'mysql', 'redis', 'mongodb', 'kafka'];

const FAILURES: Readonly<Record<string, number>> = { recommendations: 16, shipping: 1, 'checkout-3': 2 };
const INSTANCES: Readonly<Record<string, number>> = { checkout: 3, search: 2, web: 2 };
const CALLS_PER_ROUND: Readonly<Record<string, number>> = {
  'web api': 10,
  'mobile api': 5,
  'api checkout': 10,
  'api products': 4,
  'support billing': 2,
  'admin ledger': 0,
  'admin vault': 0,
};
const DENIED = ['reports postgres', 'admin vault'];

export function instancesOf(service: string): PlannedInstance[] {
  const count = INSTANCES[service] ?? 1;
  return Array.from({ length: count }, (_, at) => {
    const id = count === 1 ? service : `${service}-${at + 1}`;
    const isCanary = id === 'checkout-3';
    return {
      id,
      version: isCanary ? 'v2' : 'v1',
      delayMs: isCanary ? 90 : 2 + 6 * (UPSTREAMS[service]?.length ?? 0),
      failures: FAILURES[id] ?? 0,
      hasDeadSidecar: id === 'search-2',
    };
  });
}

/** One round of the steady traffic, with the calls of a busy edge spread over it. */
export function roundOfCalls(): (readonly [source: string, destination: string])[] {
  const edges = Object.entries(UPSTREAMS).flatMap(([source, upstreams]) => upstreams.map((destination) => [source, destination] as const));
  return edges
    .flatMap((edge, position) => {
      const calls = CALLS_PER_ROUND[edge.join(' ')] ?? 1;
      return Array.from({ length: calls }, (_, call) => ({ edge, at: (call + position / edges.length) / calls }));
    })
    .sort((one, other) => one.at - other.at)
    .map(({ edge }) => edge);
}

export function configEntries(): object[] {
  const subset = (version: string) => ({ Filter: `Service.Meta.version == ${version}` });
  return [
    { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } },
    ...TCP_SERVICES.map((Name) => ({ Kind: 'service-defaults', Name, Protocol: 'tcp' })),
    { Kind: 'service-resolver', Name: 'checkout', DefaultSubset: 'v1', Subsets: { v1: subset('v1'), v2: subset('v2') } },
    {
      Kind: 'service-splitter',
      Name: 'checkout',
      Splits: [
        { Weight: 90, ServiceSubset: 'v1' },
        { Weight: 10, ServiceSubset: 'v2' },
      ],
    },
    ...Object.keys(UPSTREAMS)
      .map((Name) => ({ Kind: 'service-intentions', Name, Sources: callersOf(Name).map((source) => intentionOf(source, Name)) }))
      .filter(({ Sources }) => Sources.length > 0),
  ];
}

function callersOf(destination: string): string[] {
  return Object.keys(UPSTREAMS).filter((source) => UPSTREAMS[source]?.includes(destination));
}

function intentionOf(Name: string, destination: string): object {
  const pair = `${Name} ${destination}`;
  if (DENIED.includes(pair)) return { Name, Action: 'deny', Description: 'Holds personal data. Ask the security team.' };
  if (pair !== 'support billing') return { Name, Action: 'allow' };
  return {
    Name,
    Description: 'Support may look at bills, and may not change them.',
    Permissions: [
      { Action: 'deny', HTTP: { Methods: ['POST'] } },
      { Action: 'allow', HTTP: { PathPrefix: '/' } },
    ],
  };
}
