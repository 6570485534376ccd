import { block, both, ENTERPRISE, envoy, refused, type Section, servers } from './section.ts';

export const GATEWAY_ROUTE_SECTIONS: readonly Section[] = [
  {
    title: 'http-route',
    text: 'This entry sends HTTP requests from API gateways to services. [Gateways](edge-gateways.md) describes which rule wins.',
    example: `
Name = "shop"
Parents = [{ Name = "edge", SectionName = "https" }]
Rules = [{ Matches = [{ Path = { Match = "prefix", Value = "/api" } }], Services = [{ Name = "api" }] }]`,
    fields: {
      Parents: block(['Entry reference'], both('The gateways that the route attaches to.')),
      Hostnames: both('The hostnames that the route serves. Wildcards are not allowed.', "the listener's hostname"),
      Rules: block(['HTTP rule'], both('The routing rules.')),
      'Status.Conditions': servers('Read-only. Shows whether the entry is in use and, if not, why. Ignored on writes.'),
    },
  },
  {
    title: 'HTTP rule',
    fields: {
      Matches: block(['Rule match'], both('The rule applies if any of these matches.', 'every request')),
      Filters: block(['Filters'], both('Applies to all requests of the rule.')),
      'Filters.Redirect': block(['HTTP redirect'], both('Returns a redirect. Cannot be combined with `Services` or `URLRewrite`.')),
      'Filters.Redirect.Path': both('The new path. Works like `URLRewrite.Path`.'),
      'Filters.CORS': block(['CORS'], both('Responds to preflight requests and adds CORS headers to responses.')),
      'Filters.Mirrors': block(['Backend'], both('Traffic mirroring: up to 16 backends that receive copies of the requests.')),
      'Filters.Mirrors.Protocol': both('Same as `Services.Protocol`.'),
      'Filters.Mirrors.Percent': both('The percentage of requests to mirror.', '100'),
      'ResponseFilters.Headers': block(['Header changes'], both('Changes the headers of responses.')),
      Services: block(['Backend'], both('The backends that traffic is split across.')),
      'Services.Weight': both('The relative weight.', '1'),
      'Services.Protocol': both(
        'The protocol used to call the backend: `http`, `http2` or `grpc`.',
        "the service's; `http` with an `Address`",
      ),
      'Services.Filters': block(['Filters'], both("Takes precedence over the rule's filters.")),
      'Services.ResponseFilters.Headers': block(['Header changes'], both("Applied after the rule's header changes.")),
      'Services.Limits': block(['Gateway limits'], both("Takes precedence over the gateway's `Defaults`.")),
      'Services.TLS.SDS': block(['Secret discovery'], envoy("The certificate that the gateway presents for the route's hostnames.")),
    },
  },
  {
    title: 'Rule match',
    text: 'All conditions of a match must hold.',
    fields: {
      'Path.Match': both('`exact`, `prefix` or `regex`. **Without it every path matches**, whatever `Value` says.'),
      'Path.Value': both('The path or pattern.'),
      Method: both('The method of the request.', 'all'),
      Headers: both('Conditions for headers.'),
      'Headers.Name': both('The name of the header.'),
      'Headers.Match': both('`present`, `exact`, `prefix`, `suffix` or `regex`.'),
      'Headers.Value': both('The text or pattern.'),
      'Headers.Invert': both('Negates the condition.'),
      Query: both('Conditions for query parameters.'),
      'Query.Name': both('The name of the parameter.'),
      'Query.Match': both('`present`, `exact` or `regex`.'),
      'Query.Value': both('The text or pattern.'),
    },
  },
  {
    title: 'Filters',
    fields: {
      Headers: block(['Header changes'], both('Changes the headers of requests.')),
      'URLRewrite.Path': both('Replaces the matched prefix, or the whole path after `exact` and `regex`.'),
      'URLRewrite.Hostname': both("Replaces the request's host."),
      RetryFilter: block(['Retries'], both("Overrides the retry policy of the service's router.")),
      TimeoutFilter: block(['Timeouts'], both("Overrides the timeouts of the service's router.")),
      'JWT.Providers': refused(ENTERPRISE),
      'ExtAuthz.Enabled': refused('The route is stored, but no gateway accepts it.'),
      ExtProc: refused('The route is stored, but no gateway accepts it.'),
      'ExtProc.StatPrefix': refused('See `ExtProc`.'),
      'ExtProc.Mode': refused('See `ExtProc`.'),
      'ExtProc.Overrides.Processing.Request': block(['External processing'], refused('See `ExtProc`.')),
      'ExtProc.Overrides.Processing.Response': block(['External processing'], refused('See `ExtProc`.')),
    },
  },
  {
    title: 'External processing',
    fields: {
      HeadersMode: refused('See `ExtProc`.'),
      BodyMode: refused('See `ExtProc`.'),
      TrailersMode: refused('See `ExtProc`.'),
      MaxBodyBytes: refused('See `ExtProc`.'),
    },
  },
  {
    title: 'CORS',
    text: 'Each list has up to 64 items, and may contain `*`.',
    fields: {
      AllowOrigins: both('The origins whose pages may read responses, such as `https://*.example.com`.'),
      AllowMethods: both('The methods allowed in cross-origin requests.'),
      AllowHeaders: both('The headers allowed in cross-origin requests.'),
      ExposeHeaders: both('The response headers that cross-origin pages may read.'),
      AllowCredentials: both(
        'Lets the allowed origins read responses to requests with cookies. **With the origin `*`, any site can read them.**',
      ),
      MaxAge: both('How long a browser may cache a preflight response, in seconds.', '5'),
    },
  },
  {
    title: 'tcp-route',
    text: "This entry sends the connections of an API gateway's `tcp` listener to one service.",
    example: `
Name = "db"
Parents = [{ Name = "edge", SectionName = "postgres" }]
Services = [{ Name = "db" }]`,
    fields: {
      Parents: block(['Entry reference'], both('The gateways that the route attaches to.')),
      Services: block(['Backend'], both('The backend. Only one is allowed.')),
      'Services.Limits': block(['Gateway limits'], both("Takes precedence over the gateway's `Defaults`.")),
      'Services.TLS.SDS': block(['Secret discovery'], envoy('The certificate that the listener presents.')),
      'Status.Conditions': servers('Read-only. Shows whether the entry is in use and, if not, why. Ignored on writes.'),
    },
  },
];
