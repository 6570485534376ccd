import { describe, expect, it } from 'vitest';
import { proxyAuthorization, webProxyFor } from './web-proxy.ts';

const PROXY = 'http://proxy.example:3128';

function proxyOf(url: string, environment: Readonly<Record<string, string>>): string | undefined {
  return webProxyFor(new URL(url), environment)?.host;
}

describe("the machine's web proxy (golang.org/x/net/http/httpproxy)", () => {
  it.each([
    ['http://a.example/', { HTTP_PROXY: 'http://one:1', http_proxy: 'http://two:2' }, 'one:1'],
    ['http://a.example/', { HTTP_PROXY: '', http_proxy: 'http://two:2' }, 'two:2'],
    ['https://a.example/', { HTTP_PROXY: 'http://one:1' }, undefined],
    ['https://a.example/', { https_proxy: 'http://three:3' }, 'three:3'],
    ['http://a.example/', { ALL_PROXY: 'http://one:1', grpc_proxy: 'http://one:1' }, undefined],
    ['http://a.example/', { HTTP_PROXY: 'one:1' }, 'one:1'],
    ['http://a.example/', { HTTP_PROXY: '10.0.0.1:3128' }, '10.0.0.1:3128'],
    ['http://a.example/', { HTTP_PROXY: ' one ' }, 'one'],
    ['http://a.example/', {}, undefined],
  ])('%s with %j: %s', (url, environment, proxy) => expect(proxyOf(url, environment)).toBe(proxy));

  it.each(['localhost', 'LOCALHOST', '127.0.0.1', '127.8.9.1', '[::1]', '[::ffff:127.0.0.1]'])('is not used for requests to %s', (host) => {
    expect(proxyOf(`http://${host}:8500/`, { HTTP_PROXY: PROXY, HTTPS_PROXY: PROXY })).toBeUndefined();
    expect(proxyOf(`https://${host}:8501/`, { HTTP_PROXY: PROXY, HTTPS_PROXY: PROXY })).toBeUndefined();
  });

  it.each([
    ['example.com', ['example.com', 'a.example.com', 'A.Example.Com'], ['badexample.com', 'example.com.evil']],
    ['.example.com', ['a.example.com'], ['example.com']],
    ['*.example.com', ['a.b.example.com'], ['example.com']],
    ['EXAMPLE.com, other.net', ['example.com', 'other.net'], ['net']],
    ['example.com:8080', ['example.com:8080', 'a.example.com:8080'], ['example.com', 'example.com:80']],
    ['example.com:80', ['example.com', 'example.com:80'], ['example.com:8080']],
    ['10.0.0.0/8', ['10.200.0.1', '[::ffff:10.0.0.1]'], ['11.0.0.1', '10.example.com']],
    ['10.1.2.3', ['10.1.2.3', '10.1.2.3:99'], ['10.1.2.33']],
    ['10.1.2.3:99', ['10.1.2.3:99'], ['10.1.2.3']],
    ['fd00::/8', ['[fd12::1]'], ['[fe80::1]']],
    ['[fd00::1]:99', ['[fd00::1]:99', '[fd00:0:0::1]:99'], ['[fd00::1]']],
    ['fd00::1', ['[fd00::1]'], ['[fd00::2]']],
    ['*', ['anything.example', '8.8.8.8'], []],
    ['a.example,*', ['anything.example'], []],
    ['bücher.example', ['xn--bcher-kva.example'], ['bucher.example']],
    [' , :80, 10.0.0.0/64, */8, ', [], ['example.com', '10.0.0.1']],
    ['10.0.0', [], ['10.0.0.1']],
  ])('NO_PROXY=%s', (noProxy, direct, proxied) => {
    for (const name of ['NO_PROXY', 'no_proxy']) {
      for (const host of direct)
        expect([host, proxyOf(`http://${host}/`, { HTTP_PROXY: PROXY, [name]: noProxy })]).toEqual([host, undefined]);
      for (const host of proxied)
        expect([host, proxyOf(`http://${host}/`, { HTTP_PROXY: PROXY, [name]: noProxy })]).toEqual([host, 'proxy.example:3128']);
    }
  });

  it('is not read from HTTP_PROXY in a CGI script, where the Proxy header sets it (CVE-2016-5386)', () => {
    const environment = { HTTP_PROXY: PROXY, HTTPS_PROXY: PROXY, REQUEST_METHOD: 'GET' };
    expect(() => proxyOf('http://a.example/', environment)).toThrow('refusing to use HTTP_PROXY in a CGI environment');
    expect(proxyOf('https://a.example/', environment)).toBe('proxy.example:3128');
    expect(proxyOf('http://127.0.0.1/', environment)).toBeUndefined();
  });

  it.each([
    ['http://user:secret@[', 'HTTP_PROXY is not the address of a web proxy'],
    ['socks5://user:secret@proxy:1080', 'HTTP_PROXY names a proxy that speaks socks5'],
    ['http://user:secret%@proxy', 'HTTP_PROXY has a user or password with a stray %'],
  ])('causes an error that names the variable, but no password, for the value %s', (value, message) => {
    expect(() => proxyOf('http://a.example/', { HTTP_PROXY: value })).toThrow(message);
    expect(() => proxyOf('http://a.example/', { HTTP_PROXY: value })).not.toThrow('secret');
  });

  it('gets the decoded user and password', () => {
    expect(proxyAuthorization(new URL('http://user:p%40ss@proxy'))).toBe(`Basic ${Buffer.from('user:p@ss').toString('base64')}`);
    expect(proxyAuthorization(new URL('http://proxy'))).toBeUndefined();
  });
});
