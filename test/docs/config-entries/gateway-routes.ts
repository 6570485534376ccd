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
      Parents: block(['Entry reference'], both('The gateways that carry the route.')),
      Hostnames: both('The hosts for which it answers, without wildcards.', 'that of the listener'),
      Rules: block(['HTTP rule'], both('The rules.')),
      'Status.Conditions': servers('Whether the entry is in use, and why not. A written value is ignored.'),
    },
  },
  {
    title: 'HTTP rule',
    fields: {
      Matches: block(['Rule match'], both('The rule applies when one of these holds.', 'every request')),
      Filters: block(['Filters'], both('Applies to all requests of the rule.')),
      'Filters.Redirect': block(['HTTP redirect'], both('Answers with a redirect. It excludes `Services` and `URLRewrite`.')),
      'Filters.Redirect.Path': both('The new path, which works like that of `URLRewrite`.'),
      'Filters.CORS': block(['CORS'], both('Answers preflight requests, and marks responses for other origins.')),
      'Filters.Mirrors': block(['Backend'], both('Up to 16 backends that get copies of the requests.')),
      'Filters.Mirrors.Protocol': both('As for `Services`.'),
      'Filters.Mirrors.Percent': both('The share that is copied.', '100'),
      'ResponseFilters.Headers': block(['Header changes'], both('Changes the headers of responses.')),
      Services: block(['Backend'], both('The backends that share the requests.')),
      'Services.Weight': both('The relative share.', '1'),
      'Services.Protocol': both('What the gateway speaks to it: `http`, `http2` or `grpc`.', "the service's; `http` with an `Address`"),
      'Services.Filters': block(['Filters'], both("Takes precedence over the rule's filters.")),
      'Services.ResponseFilters.Headers': block(['Header changes'], both("Applies after the rule's.")),
      'Services.Limits': block(['Gateway limits'], both("Takes precedence over the gateway's `Defaults`.")),
      'Services.TLS.SDS': block(['Secret discovery'], envoy("A certificate that the gateway shows for the route's hosts.")),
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
      RetryFilter: block(['Retries'], both("Replaces the retries of the service's router.")),
      TimeoutFilter: block(['Timeouts'], both('Replaces its timeouts.')),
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
      AllowMethods: both('The methods that they may use.'),
      AllowHeaders: both('The headers that they may send.'),
      ExposeHeaders: both('The headers that they may read.'),
      AllowCredentials: both('Lets them read responses to requests with cookies. **With the origin `*`, every site can.**'),
      MaxAge: both('The seconds for which a browser keeps the answer to a preflight request.', '5'),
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
      Parents: block(['Entry reference'], both('The gateways that carry the route.')),
      Services: block(['Backend'], both('The one backend.')),
      'Services.Limits': block(['Gateway limits'], both("Takes precedence over the gateway's `Defaults`.")),
      'Services.TLS.SDS': block(['Secret discovery'], envoy('A certificate that the listener shows.')),
      'Status.Conditions': servers('Whether the entry is in use, and why not. A written value is ignored.'),
    },
  },
];
