import { describe, expect, it } from 'vitest';
import { loadTexts } from '../testing/environment.ts';

const SECONDARY = `server = true data_dir = "/data" bind_addr = "10.0.0.5" datacenter = "dc2" primary_datacenter = "dc1"
  primary_gateways = ["gateway.example.com:8443"]
  connect { enable_mesh_gateway_wan_federation = true }
  tls { internal_rpc { ca_file = "/ca" cert_file = "/cert" key_file = "/key" verify_incoming = true verify_server_hostname = true } }`;
const load = (hcl = '') => loadTexts({ '/a.hcl': SECONDARY, '/b.hcl': hcl }, { isDevMode: false });

describe('WAN federation through mesh gateways', () => {
  it("has the primary's gateways", () => {
    expect(load().gossip.federation).toEqual({ primaryGateways: ['gateway.example.com:8443'], intervalMs: 30_000 });
  });

  it('keeps a discovery entry whole, which is no template', () => {
    const entry = 'exec=docker inspect -f {{.IP}} gateway';
    expect(load(`primary_gateways = ["${entry}"]`).gossip.federation?.primaryGateways).toContain(entry);
  });

  it('only warns of gateways while it is off', () => {
    const { gossip, warnings } = load('connect { enable_mesh_gateway_wan_federation = false }');
    expect(gossip.federation).toBeUndefined();
    expect(warnings).toContainEqual(expect.stringContaining('primary_gateways has no effect'));
  });

  it.each([
    ['connect { enabled = false }', "requires 'connect.enabled=true'"],
    ['server = false', "requires 'server = true'"],
    ['node_name = "a/b"', "not contain '/'"],
    ['node_name = "a b"', 'be a host name'],
    ['retry_join_wan = ["10.0.0.1"]', 'is incompatible'],
    ['ports { serf_wan = -1 }', 'ports.serf_wan'],
    ['tls { internal_rpc { verify_incoming = false } }', "requires 'verify_incoming'"],
    ['tls { internal_rpc { verify_server_hostname = false } }', "and 'verify_server_hostname'"],
    ['datacenter = "dc1"', 'only be configured in a secondary'],
    ['primary_gateways = ["10.0.0.1"]', 'must be host:port'],
    ['primary_gateways_interval = "0s"', 'must be positive'],
  ])('stays off with a warning for %s', (hcl, message) => {
    const { gossip, warnings } = load(hcl);
    expect(gossip.federation).toBeUndefined();
    expect(warnings).toContainEqual(expect.stringContaining(message));
  });
});
