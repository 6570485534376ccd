import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { GRACE_MS } from '../identity/mesh-name.ts';
import { portProtocolsOf, protocolOfPort } from './protocols.ts';

it.each([
  [{ name: 'http' }, 'http'],
  [{ name: 'http-admin' }, 'http'],
  [{ name: 'http2' }, 'http2'],
  [{ name: 'grpc-api' }, 'grpc'],
  [{ name: 'grpc-web' }, 'http'],
  [{ name: 'grpc-webhooks' }, 'grpc'],
  [{ name: 'https' }, 'tcp'],
  [{ name: 'httpd' }, ''],
  [{ name: 'constructor' }, ''],
  [{}, ''],
  [{ name: 'http', appProtocol: 'kubernetes.io/h2c' }, 'http2'],
  [{ name: 'web', appProtocol: 'HTTP' }, 'http'],
  [{ name: 'http', appProtocol: 'example.com/own' }, ''],
])('reads the port %j as "%s"', (port, protocol) => {
  expect(protocolOfPort(port)).toBe(protocol);
});

describe('the protocol of a service', () => {
  const vote = (protocol: string) => [{ name: 'Web', protocol }];

  function start() {
    const clock = new FakeClock();
    const protocols = portProtocolsOf({ clock, signal: new AbortController().signal });
    const seen: (string | undefined)[] = [];
    for (let pod = 0; pod < 40; pod++) protocols.replace(vote('http'), []);
    protocols.follow((name) => seen.push(protocols.of(name)));
    return { clock, protocols, seen };
  }

  it('changes once, when its last pod has changed', () => {
    const { protocols, seen } = start();
    for (let pod = 0; pod < 39; pod++) protocols.replace(vote('grpc'), vote('http'));
    expect(seen).toEqual(['http']);
    protocols.replace(vote('grpc'), vote('http'));
    for (let pod = 0; pod < 40; pod++) protocols.replace(vote(''), vote('grpc'));
    expect(seen).toEqual(['http', 'grpc', undefined]);
  });

  it('outlasts a rollout that replaces all pods at once, and goes five minutes after the last one', async () => {
    const { clock, protocols, seen } = start();
    for (let pod = 0; pod < 40; pod++) protocols.replace([], vote('http'));
    await clock.advance(GRACE_MS - 1);
    protocols.replace(vote('http'), []);
    await clock.advance(GRACE_MS);
    expect(seen).toEqual(['http']);
    protocols.replace([], vote('http'));
    await clock.advance(GRACE_MS);
    expect(seen).toEqual(['http', undefined]);
  });
});
