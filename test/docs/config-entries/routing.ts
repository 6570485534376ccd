import { block, both, ENTERPRISE, noEffect, refused, type Section } from './section.ts';

export const ROUTING_SECTIONS: readonly Section[] = [
  {
    title: 'service-router',
    text: "This entry chooses a destination for each HTTP request to the service `Name`. The callers' proxies apply it, as [Routing](routing.md) describes.",
    example: `
Name = "api"
Routes = [{
  Match       = { HTTP = { PathPrefix = "/billing/" } }
  Destination = { Service = "billing", PrefixRewrite = "/", RequestTimeout = "5s" }
}]`,
    fields: {
      Routes: both('The first route that matches is used. Other requests go to the service itself.'),
      'Routes.Match.HTTP': block(['Route match'], both('Conditions that must all match.', 'every request')),
      'Routes.Destination': block(['Route destination'], both('What happens to the request.')),
    },
  },
  {
    title: 'Route match',
    includes: ['Path match'],
    fields: {
      CaseInsensitive: both('`PathExact` and `PathPrefix` ignore case.'),
      Methods: both('The request has one of these methods.', 'all'),
      Header: block(['Header match'], both('Conditions for headers.')),
      QueryParam: block(['Value match'], both('Conditions for query parameters.')),
    },
  },
  {
    title: 'Route destination',
    text: 'A destination has at most one of a service, `Splits`, `Redirect` and `DirectResponse`.',
    includes: ['Routed service', 'Retries', 'Timeouts'],
    fields: {
      PrefixRewrite: both('Replaces the part of the path that `PathExact` or `PathPrefix` has matched.'),
      PathRewrite: both('Replaces the whole path after a `PathRegex`.'),
      HostRewrite: both("Replaces the request's host."),
      Splits: block(['Routed service'], both('Splits traffic across up to 64 services or subsets.')),
      'Splits.Weight': both('The relative weight, at least 1.'),
      Redirect: block(['HTTP redirect'], both("Returns a redirect. The path comes from the route's rewrite.")),
      'DirectResponse.StatusCode': both('Returns this status code, from 400 to 599.'),
      Namespace: noEffect(ENTERPRISE),
      Partition: noEffect(ENTERPRISE),
    },
  },
  {
    title: 'service-splitter',
    text: 'This entry splits HTTP traffic for the service `Name` across services or subsets, for example in a canary or blue-green release. It applies after the router.',
    example: `
Name = "api"
Splits = [{ Weight = 90, ServiceSubset = "v1" }, { Weight = 10, ServiceSubset = "v2" }]`,
    fields: {
      Splits: block(['Routed service'], both('The destinations. Each may appear only once.')),
      'Splits.Weight': both('The percentage of traffic, in steps of 0.01. The weights must add up to 100.'),
      'Splits.Namespace': noEffect(ENTERPRISE),
      'Splits.Partition': noEffect(ENTERPRISE),
    },
  },
  {
    title: 'service-resolver',
    text: 'This entry configures subsets, failover and load balancing, which select the instances that serve `Name`. It applies after the splitter, and also to TCP traffic.',
    example: `
Name = "api"
DefaultSubset = "v1"
Subsets = {
  v1 = { Filter = "Service.Meta.version == v1" }
  v2 = { Filter = "Service.Meta.version == v2" }
}
Failover = { "*" = { Targets = [{ Peer = "west" }] } }`,
    fields: {
      Subsets: both('Named groups of instances. A name has up to 63 lower-case letters, digits and dashes.'),
      'Subsets.Filter': both('A filter expression, as for `/v1/health/service`.', 'all instances'),
      'Subsets.OnlyPassing': both('Also excludes instances in the warning state.'),
      DefaultSubset: both('The subset to use when a call does not specify one.', 'all instances'),
      Redirect: block(['Resolver target'], both('Sends all calls to this target. Cannot be combined with `Failover`.')),
      'Redirect.SamenessGroup': refused(ENTERPRISE),
      Failover: both('Where to send calls when no healthy instance is available, keyed by subset name or `*`.'),
      'Failover.Targets': block(
        ['Resolver target'],
        both('The targets, in order of preference. Cannot be combined with `Service`, `ServiceSubset` or `Datacenters`.'),
      ),
      'Failover.Service': both('The service to fail over to.', 'this service'),
      'Failover.ServiceSubset': both('The target subset.'),
      'Failover.Datacenters': both('The datacenters to fail over to, in order of preference.'),
      'Failover.Namespace': refused(ENTERPRISE),
      'Failover.SamenessGroup': refused(ENTERPRISE),
      'Failover.Policy': block(['Failover policy'], refused(ENTERPRISE)),
      'PrioritizeByLocality.Mode': both(
        "`failover` enables locality-aware routing, which prefers instances in the caller's zone, then in its region.",
        '`none`',
      ),
      ConnectTimeout: both('The timeout for connecting to an instance.', '`5s`'),
      RequestTimeout: both(
        'The HTTP request timeout for a service with no router or splitter. A terminating gateway applies it only if it runs Envoy.',
        '`15s`',
      ),
      LoadBalancer: block(['Load balancer'], both('The load balancing policy.')),
    },
  },
  {
    title: 'Resolver target',
    fields: {
      Service: both('The service. A redirect with a subset or a peer must name it.', 'this service'),
      ServiceSubset: both('The target subset.'),
      Datacenter: both('The target datacenter.'),
      Peer: both('The peer that exports the service. Cannot be combined with a subset or datacenter.'),
      Namespace: refused(ENTERPRISE),
      Partition: refused(ENTERPRISE),
    },
  },
  {
    title: 'Load balancer',
    fields: {
      Policy: both('`round_robin`, `random`, `least_request`, `ring_hash` or `maglev`.', '`round_robin`'),
      'LeastRequestConfig.ChoiceCount': both('How many random instances `least_request` compares.', '2'),
      'RingHashConfig.MinimumRingSize': both(
        'The number of points on the hash ring: per instance in the built-in proxy, and in total in Envoy.',
        '1,024',
      ),
      'RingHashConfig.MaximumRingSize': both('The maximum number of points on the ring.', '16,384; Envoy uses its own default'),
      HashPolicies: both('The request attributes that `ring_hash` and `maglev` hash, for session affinity (sticky sessions).'),
      'HashPolicies.Field': both('`header`, `cookie` or `query_parameter`.'),
      'HashPolicies.FieldValue': both('The name of that header, cookie or parameter.'),
      'HashPolicies.SourceIP': both("Hashes the client's address, in place of a `Field`."),
      'HashPolicies.Terminal': both('Skips the remaining policies if a hash has been computed by this point.'),
      'HashPolicies.CookieConfig.TTL': both('Generates a cookie with this lifetime if the request has none.'),
      'HashPolicies.CookieConfig.Session': both('Generates a session cookie instead.'),
      'HashPolicies.CookieConfig.Path': both('The path of a generated cookie.'),
    },
  },
];
