import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startFakeAgent } from '../../../testing/fake-agent.ts';
import { run } from '../../../testing/run.ts';

const COMMAND = 'connect redirect-traffic -dry-run -proxy-uid 1234';

describe('connect redirect-traffic', () => {
  it("takes the ports from the registration, and leaves the proxy's plain listeners open", async () => {
    const Proxy = {
      DestinationServiceID: 'web',
      Config: { bind_port: '20001', envoy_prometheus_bind_addr: '0.0.0.0:9102' },
      TransparentProxy: { OutboundListenerPort: 15_002 },
      Expose: { Checks: true, Paths: [{ ListenerPort: 9000 }] },
    };
    const agent = await startFakeAgent({
      'GET /v1/agent/service/p': { body: { Kind: 'connect-proxy', Port: 20_000, Proxy } },
      'GET /v1/agent/checks': { body: { a: { ServiceID: 'web', ExposedPort: 21_500 }, b: { ServiceID: 'db', ExposedPort: 21_501 } } },
    });
    onTestFinished(() => agent.close());
    const { stdout } = await run(`${COMMAND} -proxy-id p -exclude-inbound-port 22 -consul-dns-port 8600 -all-dns`, {
      agent: agent.address,
    });
    expect(stdout).toMatchInlineSnapshot(`
      "add table inet lictor_proxy
      delete table inet lictor_proxy
      table inet lictor_proxy {
        chain inbound {
          type nat hook prerouting priority -100;
          tcp dport 9102 return
          tcp dport 9000 return
          tcp dport 21500 return
          tcp dport 22 return
          tcp flags & (syn | ack) == syn redirect to :20001
        }
        chain guard {
          type filter hook input priority -100;
          iifname "lo" return
          tcp dport 9102 return
          tcp dport 9000 return
          tcp dport 21500 return
          tcp dport 22 return
          tcp flags & (syn | ack) == syn tcp dport != 20001 drop
        }
        chain outbound {
          type nat hook output priority -100;
          ip daddr 127.0.0.1 udp dport 53 dnat ip to 127.0.0.1:8600
          ip daddr 127.0.0.1 tcp dport 53 dnat ip to 127.0.0.1:8600
          meta nfproto ipv4 meta skuid != 1234 udp dport 53 dnat ip to 127.0.0.1:8600
          meta nfproto ipv4 meta skuid != 1234 tcp dport 53 dnat ip to 127.0.0.1:8600
          meta skuid 1234 return
          oifname "lo" return
          meta l4proto tcp redirect to :15002
        }
      }
      "
    `);
  });

  it('needs no agent when flags name the ports', async () => {
    const { exitCode, stdout } = await run(`${COMMAND} -proxy-inbound-port 20000 -exclude-inbound-port 20000-20015`);
    expect(exitCode).toBe(0);
    expect(stdout).toContain('tcp dport 20000-20015 return');
  });

  it('waits until the dataplane has started', async () => {
    let looks = 0;
    const server = createServer(({ url }, response) => response.writeHead(url === '/startup' && ++looks === 3 ? 200 : 503).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    const { exitCode } = await run(`${COMMAND} -proxy-inbound-port 20000 -wait-for-dataplane [127.0.0.1]:${port}`);
    expect([exitCode, looks]).toEqual([0, 3]);
  });

  it('redirects only the queries for one address when a port is named', async () => {
    const { stdout } = await run(`${COMMAND} -proxy-inbound-port 20000 -consul-dns-port 8600`);
    expect(stdout.match(/\S.* dport 53/g)).toEqual(['ip daddr 127.0.0.1 udp dport 53', 'ip daddr 127.0.0.1 tcp dport 53']);
  });

  it.each([
    ['-exclude-uid envoy', 'a numeric user ID'],
    ['-exclude-uid 4294967295', 'a numeric user ID'],
    ['-exclude-inbound-port 22;flush', 'a port'],
    ['-exclude-outbound-port 90:80', 'a port'],
    ['-exclude-outbound-cidr db.test', 'a CIDR'],
    ['-exclude-outbound-cidr 10.0.0.0/33', 'a CIDR'],
    ['-consul-dns-ip 10.0.0.0/8', 'an IP address'],
    ['-proxy-id p', 'cannot be provided together'],
    ['stray -exclude-inbound-port 22', 'no non-flag arguments'],
  ])('refuses %s', async (flags, message) => {
    expect(await run(`${COMMAND} -proxy-inbound-port 20000 ${flags}`)).toEqual({
      exitCode: 1,
      stdout: '',
      stderr: expect.stringContaining(message),
    });
  });
});
