import { InputError } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { loadConfig, NOTHING_REQUESTED } from './load.ts';
import { loadTexts, LOOPBACK, PRIVATE, testEnvironment } from './testing/environment.ts';

function failure(action: () => unknown): InputError {
  try {
    action();
  } catch (error) {
    if (error instanceof InputError) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
}

describe('loading configuration', () => {
  it('reads folders in lexical order, later scalars override, lists append', () => {
    const texts = {
      '/d/b.hcl': 'log_level = "ERR"\nretry_join = ["b"]',
      '/d/a.json': '{"log_level": "warn", "retry_join": ["a"], "datacenter": "x"}',
      '/d/sub/c.hcl': 'datacenter = "y"',
    };
    const config = loadTexts(texts, { configPaths: ['/d'] });
    expect(config.log.level).toBe('error');
    expect(config.gossip.lan.join.addresses).toEqual(['a', 'b']);
    expect(config.datacenter).toBe('x');
  });

  it('gives flags precedence over files, puts their lists first, and -hcl over everything', () => {
    const flags = new Map([
      ['datacenter', ['flag']],
      ['retry-join', ['f']],
      ['log-level', ['warn']],
    ]);
    const texts = { '/a.hcl': 'datacenter = "file"\nretry_join = ["a"]\nlog_level = "info"' };
    const config = loadTexts(texts, { flags, hclFragments: ['log_level = "trace"'] });
    expect(config.datacenter).toBe('flag');
    expect(config.gossip.lan.join.addresses).toEqual(['f', 'a']);
    expect(config.log.level).toBe('trace');
  });

  it('takes zero as the default where it would fail every request, as Consul does', () => {
    const zeros = `limits { rpc_rate = 0 rpc_max_burst = 0 } dns_config { recursor_timeout = "0s" }
      performance { grpc_keepalive_interval = "0s" grpc_keepalive_timeout = "0s" }`;
    const { limits, dns, grpc } = loadTexts({});
    expect(loadTexts({ '/a.hcl': 'limits { rpc_rate = 5 }', '/b.hcl': zeros })).toMatchObject({ limits, dns, grpc });
  });

  it('uses the weight 1 when a file lacks it', () => {
    const text = 'services = [{ name = "a" weights { passing = 5 } }, { name = "b" weights { warning = 0 } }]';
    expect(loadTexts({ '/a.hcl': text }).services.map(({ Weights }) => Weights)).toEqual([
      { Passing: 5, Warning: 1 },
      { Passing: 1, Warning: 0 },
    ]);
  });

  it('reads .hcl and .json only, unless a format is given', () => {
    expect(failure(() => loadTexts({ '/a.conf': '' })).detail).toBe(
      '/a.conf: unknown extension: it must be .hcl or .json, or -config-format must be set',
    );
    const skipped = loadTexts({ '/d/x.txt': 'no' }, { configPaths: ['/d'] });
    expect(skipped.warnings).toContain('skipping file /d/x.txt, extension must be .hcl or .json, or config format must be set');
    expect(loadTexts({ '/a.conf': 'datacenter = "x"' }, { configFormat: 'hcl' }).datacenter).toBe('x');
    expect(failure(() => loadTexts({}, { configFormat: 'yaml' })).message).toBe("config: -config-format must be either 'hcl' or 'json'");
  });

  it('reads an empty file as an empty configuration in both formats', () => {
    expect(loadTexts({ '/a.json': '\n', '/b.hcl': '' }).services).toEqual([]);
  });

  it('names a missing file', () => {
    const error = failure(() => loadTexts({}, { configPaths: ['nofile'] }));
    expect(error.detail).toBe('nofile: cannot be opened: no such file or directory');
  });

  it('makes a deeply frozen configuration', () => {
    const config = loadTexts({ '/a.hcl': 'service { name = "web" tags = ["a"] }' });
    expect(Object.isFrozen(config)).toBe(true);
    expect(Object.isFrozen(config.services[0]?.Tags)).toBe(true);
    expect(Object.isFrozen(config.dns.soa)).toBe(true);
  });
});

describe('a configuration file', () => {
  it.each([
    ['json', '{"service": {"name": "web",\n "prot": 1}}', 'service.prot', 2, ': did you mean port?'],
    [
      'hcl',
      'services = [{ name = "a" },\n { name = "b"\n enable_tag_overide = true }]',
      'services[1].enable_tag_overide',
      3,
      ': did you mean enable_tag_override?',
    ],
    ['hcl', 'ports {\n  htp = 1\n}', 'ports.htp', 2, ': did you mean http?'],
    ['json', '{"bogus": true}', 'bogus', 1, ''],
  ])('refuses an unknown key in %s with its place and the likely key', (format, text, key, line, hint) => {
    const file = `/bad.${format}`;
    const error = failure(() => loadTexts({ [file]: text }));
    expect(error).toMatchObject({ file, line, key });
    expect(error.detail).toBe(`${file}:${line}:${error.column}: invalid config key ${key}${hint}`);
  });

  it.each([
    ['statsd_addr = "127.0.0.1:8125"', 'invalid config key statsd_addr: did you mean telemetry.statsd_address?'],
    ['retry_join_ec2 { tag_key = "a" }', 'invalid config key retry_join_ec2: did you mean retry_join?'],
    ['atlas_token = "x"', 'invalid config key atlas_token: Consul has no such option any more, leave it out'],
    ['bind = "127.0.0.1"', 'invalid config key bind: did you mean bind_addr?'],
    ['node = "a"', 'invalid config key node: did you mean node_name?'],
    ['Kind = "service-defaults"', 'invalid config key Kind: this is a config entry, which the command config write takes'],
    ['service "billing" { port = 80 }', 'invalid config key service.billing: did you mean name = "billing"?'],
    ['name = "web"', 'invalid config key name: the definition of a service stands under service'],
    ['node_prefix "" { policy = "read" }', 'invalid config key node_prefix: these are the rules of an ACL policy, not a configuration'],
  ])('explains the unknown key in %s', (text, message) => {
    expect(failure(() => loadTexts({ '/a.hcl': text })).message).toBe(message);
  });

  it('reports all unknown keys at once', () => {
    const error = failure(() => loadTexts({ '/a.json': '{"x": 1, "y": 2}' }));
    expect(error.detail).toBe('/a.json:1:2: invalid config key x\n/a.json:1:10: invalid config key y');
  });

  it('refuses a value of the wrong type with file, line and key', () => {
    const error = failure(() => loadTexts({ '/a.json': '{\n"bootstrap": "x"}' }));
    expect(error.message).toBe('expected true or false, got text');
    expect(error).toMatchObject({ file: '/a.json', line: 2, key: 'bootstrap' });
  });

  it('never prints a secret of the wrong type', () => {
    const error = failure(() => loadTexts({ '/a.json': '{"acl": {"tokens": {"agent": 12345}}}' }));
    expect(error.detail).not.toContain('12345');
  });

  it('accepts service, services, check and checks, in blocks, lists and both formats', () => {
    const config = loadTexts({
      '/a.hcl':
        'service { name = "a" }\nservices { name = "b" }\nservices { name = "c"\n check { ttl = "5s" } }\ncheck { name = "n" ttl = "1s" }',
      '/b.json': '{"services": [{"name": "d"}], "checks": [{"name": "m", "args": ["true"], "interval": "10s"}]}',
    });
    expect(config.services.map(({ Name }) => Name)).toEqual(['a', 'b', 'c', 'd']);
    expect(config.services[2]?.Check?.TTL).toBe(5000);
    expect(config.checks.map(({ Name, ScriptArgs }) => [Name, ScriptArgs])).toEqual([
      ['n', []],
      ['m', ['true']],
    ]);
  });

  it('refuses an invalid duration', () => {
    const error = failure(() => loadTexts({ '/a.hcl': 'default_query_time = "x"' }));
    expect(error.message).toBe('invalid duration "x": write it like "90s", "5m" or "24h"');
    expect(error.line).toBe(1);
  });
});

describe('values', () => {
  it.each([
    [
      '/a.json',
      '{"service": {"name": "web",\n "check": {"ttl": 30}}}',
      '2:12: service.check.ttl: expected a duration with its unit, such as "10s", got a number',
    ],
    [
      '/a.hcl',
      'service {\n  name = "web"\n  check { tcp = "x:1" interval = "10" }\n}',
      '3:23: service.check.interval: missing unit in duration "10": write it like "90s", "5m" or "24h"',
    ],
    [
      '/a.hcl',
      'service {\n  name = "web"\n  meta { version = 1.10 }\n}',
      '3:10: service.meta.version: expected text in quotation marks, got a fraction',
    ],
    [
      '/a.hcl',
      'service {\n  name = "web"\n  meta { build = 0123 }\n}',
      '3:18: service.meta.build: ambiguous number 0123: leave out the leading 0, or put it in quotation marks',
    ],
    [
      '/a.json',
      '{"services": [{"name": "a"},\n {"name": "b", "tags": "a,b"}]}',
      '2:16: services[1].tags: expected a list in square brackets, got text',
    ],
    [
      '/a.hcl',
      'service {\n  name = "web"\n  port = 80800\n}',
      '3:3: service.port: 80800 is out of range: expected a number from 0 to 65535',
    ],
    [
      '/a.hcl',
      'dns_config {\n  service_ttl { web = "10" }\n}',
      '2:17: dns_config.service_ttl.web: missing unit in duration "10": write it like "90s", "5m" or "24h"',
    ],
    [
      '/a.hcl',
      'service { name = "a" }\nservice { name = "b" }',
      '2:1: service[1]: there is a second service: several stand under services',
    ],
    ['/a.hcl', 'ports { http = 1 }\nports { http = 2 }', '2:9: ports[1].http: was already set'],
    ['/a.json', '{"log_level": "info",\n "Log_Level": "debug"}', '2:2: Log_Level: was already set'],
    [
      '/a.hcl',
      'connect { ca_config { leaf_cert_ttl = 72 } }',
      '1:23: connect.ca_config.leaf_cert_ttl: expected a duration with its unit, such as "10s", got a number',
    ],
    [
      '/a.hcl',
      'connect { ca_config { leaf_cert_ttl = "1m" } }',
      '1:11: connect.ca_config: leaf cert TTL must be greater or equal than 1h0m0s',
    ],
  ])('%s %j', (file, text, detail) => {
    expect(failure(() => loadTexts({ [file]: text })).detail).toBe(`${file}:${detail}`);
  });

  it('keeps blocks in free-form maps as objects at any depth, and lists as lists', () => {
    const config = loadTexts({
      '/a.hcl': `service { name = "web" port = 80 connect { sidecar_service { proxy {
        config { limits { max_connections = 3 } routes = [{ path = "/" }] hosts = ["a"] rule { id = 1 } rule { id = 2 } }
        upstreams { destination_name = "db" local_bind_port = 1 config { a { b { c = 1 } } } }
      } } } }`,
    });
    const proxy = config.services[0]?.Connect?.SidecarService?.Proxy;
    expect(JSON.parse(JSON.stringify([proxy?.Config, proxy?.Upstreams[0]?.Config]))).toEqual([
      { limits: { max_connections: 3 }, routes: [{ path: '/' }], hosts: ['a'], rule: [{ id: 1 }, { id: 2 }] },
      { a: { b: { c: 1 } } },
    ]);
  });

  it('reports the errors of all files at once', () => {
    const texts = { '/a.hcl': 'service {\n  name = "a"\n  prot = 1\n  port = "x"\n}', '/b.json': '{"bogus": 1}' };
    expect(failure(() => loadTexts(texts)).detail.split('\n')).toEqual([
      '/a.hcl:3:3: invalid config key service.prot: did you mean port?',
      '/a.hcl:4:3: service.port: expected a whole number from 0, got text',
      '/b.json:1:2: invalid config key bogus',
    ]);
  });
});

describe('an error in the complete configuration names the place', () => {
  it('of an option, of a flag and of a service', () => {
    expect(failure(() => loadTexts({ '/a.hcl': 'server = true', '/b.hcl': '\n  bind_addr = "x"' })).detail).toBe(
      '/b.hcl:2:3: bind_addr: invalid ip address: x',
    );
    const flags = new Map([['bind', ['x']]]);
    expect(failure(() => loadTexts({ '/a.hcl': 'bind_addr = "127.0.0.1"' }, { flags })).detail).toBe(
      '-bind: bind_addr: invalid ip address: x',
    );
    const texts = { '/a.hcl': 'service { name = "a" }', '/b.json': '{"services": [{"name": "b"},\n {"port": 1}]}' };
    expect(failure(() => loadTexts(texts)).detail).toBe('/b.json:2:2: services[1]: Missing service name');
  });

  it('of a config entry that is to be written first', () => {
    const entry = 'config_entries {\n  bootstrap {\n    kind = "proxy-defaults"\n    name = "global"\n    confg { a = 1 }\n  }\n}';
    expect(failure(() => loadTexts({ '/a.hcl': entry })).detail).toContain('/a.hcl:5:5: invalid config key');
    const { serverSettings } = loadTexts({ '/a.hcl': entry.replace('confg', 'config') });
    expect(serverSettings.bootstrapConfigEntries).toEqual([
      expect.objectContaining({ Kind: 'proxy-defaults', Name: 'global', Config: { a: 1 } }),
    ]);
  });

  it('of a data_dir that is a file', () => {
    const flags = new Map([['bind', ['127.0.0.1']]]);
    const request = { ...NOTHING_REQUESTED, flags, configPaths: ['/a.hcl'] };
    const environment = testEnvironment({ '/a.hcl': '\ndata_dir = "/file"', '/file': '' });
    expect(failure(() => loadConfig(request, environment)).detail).toBe('/a.hcl:2:1: data_dir "/file" is not a directory');
  });

  it.each([
    ['http = "http://127.0.0.1/" tcp = "127.0.0.1:80"', 'a check has one target: http is probed, tcp is not'],
    ['http = "127.0.0.1:80/health"', 'the check will fail, because "127.0.0.1:80/health" does not begin with http:// or https://'],
    [
      'args = ["true"]',
      'the agent does not start with a check that runs a program, unless enable_local_script_checks or enable_script_checks is true',
    ],
  ])('of a check with %s, as a warning', (text, warning) => {
    const hcl = `\nservice { name = "a" check { ${text} interval = "10s" } }`;
    expect(loadTexts({ '/a.hcl': hcl }).warnings).toEqual([`service "a" of /a.hcl:2: ${warning}`]);
  });

  it('of a check that another one replaces, also that of another service', () => {
    const check = 'check { id = "api" ttl = "10s" }';
    const { warnings } = loadTexts({ '/a.hcl': `service { name = "a" ${check} }`, '/b.hcl': `\nservice { name = "b" ${check} }` });
    expect(warnings).toEqual([
      'check "api" of service "a" of /a.hcl:1 is replaced by that of service "b" of /b.hcl:2: give each an id of its own to run both',
    ]);
  });

  it('of a check for a service that no file has', () => {
    const text = 'service { name = "a" connect { sidecar_service {} } }\nchecks = [';
    const check = (id: string): string => `{ name = "${id}" service_id = "${id}" ttl = "1s" },`;
    expect(loadTexts({ '/a.hcl': `${text}${check('a')}${check('a-sidecar-proxy')}${check('b')}]` }).warnings).toEqual([
      'check "b" of /a.hcl:2: the agent does not start unless a service with the id "b" is registered already',
    ]);
  });

  it('of a service that another one replaces, as a warning', () => {
    const texts = { '/a.hcl': 'service { name = "a" }', '/b.hcl': '\nservice { name = "a" }' };
    expect(loadTexts(texts).warnings).toEqual([
      'service "a" of /a.hcl:1 is replaced by that of /b.hcl:2: give each an id of its own to run both',
    ]);
  });
});

describe('deprecated, Enterprise and inert options', () => {
  it('move to their new names with a warning, and a new name in the same file takes precedence', () => {
    const config = loadTexts({
      '/a.hcl': 'acl_datacenter = "old"\nacl_agent_token = "one"\nstart_join = ["j"]\nui = false\nacl { tokens { agent = "two" } }',
    });
    expect(config.primaryDatacenter).toBe('old');
    expect(config.aclEnabled).toBe(true);
    expect(config.tokens.agent.reveal()).toBe('two');
    expect(config.gossip.lan.join.addresses).toEqual(['j']);
    expect(config.ui.enabled).toBe(false);
    expect(config.warnings).toContain("The 'acl_agent_token' field is deprecated. Use the 'acl.tokens.agent' field instead.");
  });

  it('have no effect and Consul’s warning when they are Enterprise options', () => {
    const config = loadTexts({ '/a.hcl': 'segment = "x"\nautopilot { redundancy_zone_tag = "z" }' });
    expect(config.warnings).toContain('"segment" is a Consul Enterprise configuration and will have no effect');
    expect(config.warnings).toContain('"autopilot.redundancy_zone_tag" is a Consul Enterprise configuration and will have no effect');
  });

  it.each([
    ['retry_join = ["a", "provider=linode api_token=a"]', 'retry_join: entry 2 is ignored: the provider linode is not supported'],
    ['advertise_reconnect_timeout = "1m"', 'only client agents'],
    ['telemetry { prefix_filter = ["consul.raft"] }', 'telemetry.prefix_filter: "consul.raft" is ignored'],
    ['connect { ca_provider = "vault" }', 'connect.ca_config: must provide a Vault token or configure a Vault auth method'],
    ['enable_syslog = true syslog_facility = "LOCAL9"', 'syslog is off: syslog_facility is "LOCAL9"'],
    ['limits { request_limits { mode = "enforce" } }', 'request limits are off: limits.request_limits.mode is "enforce"'],
    ['cache { entry_fetch_rate = 0 }', 'the cache fetches without a limit'],
    ['cache { entry_fetch_rate = 1 entry_fetch_max_burst = 0 }', 'the cache fetches without a limit'],
  ])('get a warning: %s', (hcl, warning) => {
    expect(loadTexts({ '/a.hcl': hcl }).warnings).toContainEqual(expect.stringContaining(warning));
  });

  it("may have Consul's unused proxy.expose.port", () => {
    const proxy = 'proxy { destination_service_name = "web" expose { port = 21500 checks = true } }';
    const { services, warnings } = loadTexts({ '/a.hcl': `service { name = "p" kind = "connect-proxy" port = 1 ${proxy} }` });
    expect(services).toMatchObject([{ Proxy: { Expose: { Checks: true } } }]);
    expect(warnings).toEqual([expect.stringContaining('"proxy.expose.port" is accepted and ignored')]);
  });

  it('get a warning when they have no effect', () => {
    const warning = '"protocol" is accepted and ignored, because Lictor has a gossip protocol of its own';
    expect(loadTexts({ '/a.hcl': 'protocol = 3' }).warnings).toContain(warning);
    expect(loadTexts({}, { flags: new Map([['protocol', ['3']]]) }).warnings).toContain(warning);
    expect(loadTexts({}).warnings).toEqual([]);
    const unchanged = 'protocol = 2 disable_remote_exec = true primary_gateways = [] telemetry { dogstatsd_addr = "" }';
    expect(loadTexts({ '/a.hcl': unchanged }).warnings).toEqual([]);
  });

  it('get a warning with the reason when they are ignored for good', () => {
    const warning = '"protocol" is accepted and ignored, because Lictor has a gossip protocol of its own';
    expect(loadTexts({ '/a.hcl': 'protocol = 3' }).warnings).toEqual([warning]);
    expect(loadTexts({}, { flags: new Map([['protocol', ['3']]]) }).warnings).toEqual([warning]);
  });

  it('include the old flags, which are translated', () => {
    const config = loadTexts({}, { flags: new Map([['join', ['x']]]) });
    expect(config.gossip.lan.join.addresses).toEqual(['x']);
    expect(config.warnings).toContain("The flag '-join' is deprecated. Use the '-retry-join' flag instead.");
  });
});

describe('addresses and ports', () => {
  it('are on loopback with Consul’s ports with -dev', () => {
    const config = loadTexts({});
    expect(config.httpListen).toEqual([{ host: '127.0.0.1', port: 8500 }]);
    expect(config.dnsListen).toEqual([{ host: '127.0.0.1', port: 8600 }]);
    expect(config.ports).toMatchObject({ https: -1, grpc: 8502, grpcTls: 8503, serfLan: 8301, serfWan: 8302, server: 8300 });
    expect(config.taggedAddresses).toEqual({ lan: '127.0.0.1', lan_ipv4: '127.0.0.1', wan: '127.0.0.1', wan_ipv4: '127.0.0.1' });
  });

  it('include the only private IPv4 address to advertise, and several are refused', () => {
    const request = { ...NOTHING_REQUESTED, flags: new Map([['data-dir', ['/nowhere']]]) };
    expect(loadConfig(request, testEnvironment()).advertiseAddress).toBe('10.0.0.5');
    const two = testEnvironment({}, [LOOPBACK, PRIVATE, { ...PRIVATE, address: '192.168.0.1', cidr: '192.168.0.1/24' }]);
    expect(failure(() => loadConfig(request, two)).message).toBe(
      "Multiple private IPv4 addresses found. Please configure one with 'bind' and/or 'advertise'.",
    );
  });

  it('may be several client addresses, Unix sockets and templates', () => {
    const config = loadTexts({
      '/a.hcl':
        'client_addr = "127.0.0.1 {{ GetInterfaceIP \\"eth0\\" }}"\naddresses { http = "unix:///run/h.sock" }\nunix_sockets { mode = "700" }',
    });
    expect(config.clientAddresses).toEqual(['127.0.0.1', '10.0.0.5']);
    expect(config.httpListen).toEqual([{ socketPath: '/run/h.sock', mode: 0o700 }]);
    expect(config.dnsListen).toHaveLength(2);
  });

  it.each([
    ['bind_addr = ""', 'bind_addr cannot be empty'],
    ['bind_addr = "x"', 'bind_addr: invalid ip address: x'],
    ['bind_addr = "{{ GetNothing }}"', 'bind_addr: error parsing "{{ GetNothing }}": function "GetNothing" not defined'],
    ['bind_addr = "10.0.0.1 10.0.0.2"', "bind_addr cannot contain multiple addresses. Use 'addresses.{dns,http,https}' instead."],
    ['advertise_addr = "0.0.0.0"', 'Advertise address cannot be 0.0.0.0, :: or [::]'],
    ['dns_config { soa { refresh = -1 } }', 'dns_config.soa.refresh cannot be -1: expected a number from 0 to 4294967295'],
    ['http_config { response_headers { "bad name" = "x" } }', 'HTTP cannot carry a header of this name or value'],
    ['http_config { allow_write_http_from = ["300.1.1.1/99"] }', 'allow_write_http_from: invalid cidr: 300.1.1.1/99'],
    ['ports { http = 70000 }', 'ports.http: invalid port: 70000'],
    ['ports { dns = 8500 }', 'HTTP address 127.0.0.1:8500 already configured for DNS'],
    ['addresses { dns = "unix:///x" }', 'DNS address cannot be a unix socket'],
    [
      'ports { sidecar_min_port = 5 sidecar_max_port = 4 }',
      'sidecar_min_port must be less than sidecar_max_port. To disable, set both to zero.',
    ],
    ['server = false\nbootstrap = true', "'bootstrap = true' requires 'server = true'"],
    ['bootstrap_expect = 3', "'bootstrap_expect > 0' not allowed in dev mode"],
    ['datacenter = "Bad Name"', 'datacenter can only contain lowercase alphanumeric, - or _ characters. received: "bad name"'],
    [
      'node_meta { "consul-x" = "1" }',
      "node_meta invalid: Couldn't load metadata pair ('consul-x', '1'): Key prefix 'consul-' is reserved for internal use",
    ],
    ['connect { ca_provider = "x" }', 'x is not a valid CA provider'],
    ['raft_protocol = 2', 'raft_protocol version 2 is not supported by this version of Consul'],
    ['server_rejoin_age_max = "5h"', "server_rejoin_age_max: duration '5h0m0s' cannot be less than: 6h0m0s"],
    ['alt_domain = "service.x"', 'alt_domain cannot start with {service,connect,node,query,addr,dc1}'],
    ['check_output_max_size = 0', 'check_output_max_size must be positive, to discard check output use the discard_check_output flag'],
    [
      'service { name = "x" connect { sidecar_service { id = "y" } } }',
      'service "x": Validation failed: 1 error occurred:\n\t* A SidecarService cannot specify an ID as this is managed by the agent\n\n',
    ],
    ['check { name = "x" }', 'check "x": TTL must be > 0 for TTL checks'],
  ])('refuses %s', (text, message) => {
    expect(failure(() => loadTexts({ '/a.hcl': text })).message).toBe(message);
  });

  it('need a data_dir without -dev', () => {
    const flags = new Map([['bind', ['127.0.0.1']]]);
    expect(failure(() => loadConfig({ ...NOTHING_REQUESTED, flags }, testEnvironment())).message).toBe('data_dir cannot be empty');
  });

  it('come with a warning about node names that DNS cannot contain', () => {
    expect(loadTexts({}, { flags: new Map([['node', ['a_b']]]) }).warnings).toContain(
      'Node name "a_b" will not be discoverable via DNS due to invalid characters. Valid characters include all alpha-numerics and dashes.',
    );
  });
});

describe('node_proxy', () => {
  const load = (text: string) => loadTexts({ '/a.hcl': text }, { configPaths: ['/a.hcl'] });

  it('is absent unless it is enabled', () => {
    expect(load('node_proxy { except = ["db"] }').nodeProxy).toBeUndefined();
    expect(load('node_proxy { enabled = true, except = ["db"] }').nodeProxy).toEqual({ except: ['db'], adminAddress: '' });
  });

  it.each([
    ['connect { enabled = false }', 'requires connect.enabled'],
    ['ports { http = -1 }', 'requires an HTTP or HTTPS endpoint'],
  ])('is refused with %s', (other, message) => {
    expect(failure(() => load(`node_proxy { enabled = true }\n${other}`)).message).toContain(message);
  });
});

it('warns of a kv_max_value_size that the servers cannot reach', () => {
  const warningsAt = (bytes: number) => loadTexts({ '/a.hcl': `limits { kv_max_value_size = ${bytes} }` }).warnings;
  expect(warningsAt(2 * 1024 * 1024)).toEqual([]);
  expect(warningsAt(10_000_000)).toEqual([expect.stringContaining('limits.kv_max_value_size has no effect above 2097152')]);
});
