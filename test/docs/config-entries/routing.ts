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
      'Routes.Match.HTTP': block(['Route match'], both('The conditions, of which all must hold.', 'every request')),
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
      Splits: block(['Routed service'], both('Shares the requests among up to 64 services or subsets.')),
      'Splits.Weight': both('The relative share, at least 1.'),
      Redirect: block(['HTTP redirect'], both("Answers with a redirect, whose path comes from the route's rewrite.")),
      'DirectResponse.StatusCode': both('Answers with this status, from 400 to 599.'),
      Namespace: noEffect(ENTERPRISE),
      Partition: noEffect(ENTERPRISE),
    },
  },
  {
    title: 'service-splitter',
    text: 'This entry shares the HTTP requests to the service `Name` among services or subsets. It applies after the router.',
    example: `
Name = "api"
Splits = [{ Weight = 90, ServiceSubset = "v1" }, { Weight = 10, ServiceSubset = "v2" }]`,
    fields: {
      Splits: block(['Routed service'], both('The destinations, each of them once.')),
      'Splits.Weight': both('The share in percent, exact to 0.01. The sum must be 100.'),
      'Splits.Namespace': noEffect(ENTERPRISE),
      'Splits.Partition': noEffect(ENTERPRISE),
    },
  },
  {
    title: 'service-resolver',
    text: 'This entry chooses the instances that answer for the service `Name`. It applies after the splitter, and to TCP too.',
    example: `
Name = "api"
DefaultSubset = "v1"
Subsets = {
  v1 = { Filter = "Service.Meta.version == v1" }
  v2 = { Filter = "Service.Meta.version == v2" }
}
Failover = { "*" = { Targets = [{ Peer = "west" }] } }`,
    fields: {
      Subsets: both('Groups of instances, by names of up to 63 lower-case letters, digits and dashes.'),
      'Subsets.Filter': both('A filter expression, as for `/v1/health/service`.', 'all instances'),
      'Subsets.OnlyPassing': both('Also leaves out the instances with a warning.'),
      DefaultSubset: both('The subset for calls that name none.', 'all instances'),
      Redirect: block(['Resolver target'], both('Sends all calls to this target. It excludes `Failover`.')),
      'Redirect.SamenessGroup': refused(ENTERPRISE),
      Failover: both('Where calls go while no instance is usable, by the name of a subset or `*`.'),
      'Failover.Targets': block(['Resolver target'], both('The targets in order of preference. It excludes the next three fields.')),
      'Failover.Service': both('The service that takes over.', 'this one'),
      'Failover.ServiceSubset': both('Its subset.'),
      'Failover.Datacenters': both('Its datacenters, in order of preference.'),
      'Failover.Namespace': refused(ENTERPRISE),
      'Failover.SamenessGroup': refused(ENTERPRISE),
      'Failover.Policy': block(['Failover policy'], refused(ENTERPRISE)),
      'PrioritizeByLocality.Mode': both("`failover` prefers the instances in the caller's zone, and then those in its region.", '`none`'),
      ConnectTimeout: both('The time limit for a connection to an instance.', '`5s`'),
      RequestTimeout: both(
        'The time limit of an HTTP request, when the service has no router and no splitter. Of terminating gateways only Envoy applies it.',
        '`15s`',
      ),
      LoadBalancer: block(['Load balancer'], both('How an instance is picked.')),
    },
  },
  {
    title: 'Resolver target',
    fields: {
      Service: both('The service. A redirect with a subset or a peer must name it.', 'this one'),
      ServiceSubset: both('Its subset.'),
      Datacenter: both('Its datacenter.'),
      Peer: both('The peer that exports it. It excludes a subset and a datacenter.'),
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
        'The points for `ring_hash`: of each instance in the built-in proxy, and of the whole ring in Envoy.',
        '1,024',
      ),
      'RingHashConfig.MaximumRingSize': both('The most points that the ring may have.', '16,384; Envoy has its own'),
      HashPolicies: both('What `ring_hash` and `maglev` hash.'),
      'HashPolicies.Field': both('`header`, `cookie` or `query_parameter`.'),
      'HashPolicies.FieldValue': both('The name of that header, cookie or parameter.'),
      'HashPolicies.SourceIP': both("Hashes the client's address, in place of a `Field`."),
      'HashPolicies.Terminal': both('Skips the later policies when there is a hash after this one.'),
      'HashPolicies.CookieConfig.TTL': both('Generates a missing cookie with this lifetime.'),
      'HashPolicies.CookieConfig.Session': both('Generates it as a session cookie instead.'),
      'HashPolicies.CookieConfig.Path': both('The path of a generated cookie.'),
    },
  },
];
