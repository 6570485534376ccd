import { expect, it } from 'vitest';
import { planLookup, type ResolverFiles } from './lookup-plan.ts';

const HOSTS = '127.0.0.1\tlocalhost\r\n::1 ip6-localhost LocalHost # db\n#10.0.0.1 db\nnonsense db\n10.0.0.2 db.old\n127.0.0.1 localhost';
const UBUNTU = 'passwd: files\nhosts:   files mdns4_minimal [NOTFOUND=return] dns myhostname # ldap\n';
const FEDORA = 'hosts: files myhostname resolve [!UNAVAIL=return] dns';

const plan = (name: string, files: Partial<ResolverFiles>) =>
  planLookup(name, { nsswitch: '', hosts: HOSTS, resolvConf: '', hostname: 'node', ...files });

it.each(['', UBUNTU, FEDORA])('finds all addresses of a name in the hosts file, with the sources %j', (nsswitch) => {
  expect(plan('localhost', { nsswitch })).toEqual({ kind: 'hosts', addresses: ['127.0.0.1', '::1'] });
});

it.each([
  ['db', { nsswitch: UBUNTU }, ['db']],
  ['db', { hostname: 'node.corp.test' }, ['db.corp.test', 'db']],
  ['db', { resolvConf: 'domain a.test\nsearch b.test. c.test\n;search d.test' }, ['db.b.test', 'db.c.test', 'db']],
  ['db', { resolvConf: 'search .', hostname: 'node.corp.test' }, ['db']],
  ['db.shop', { resolvConf: 'search a.test' }, ['db.shop', 'db.shop.a.test']],
  ['db.shop', { resolvConf: 'search a.test\noptions edns0 ndots:5' }, ['db.shop.a.test', 'db.shop']],
  ['db.shop.', { resolvConf: 'search a.test' }, ['db.shop.']],
  ['localhost', { nsswitch: 'hosts: dns files' }, ['localhost']],
])('asks the name servers for %s with %j', (name, files, names) => {
  expect(plan(name, files)).toEqual({ kind: 'dns', names });
});

it.each([
  ['printer.local', UBUNTU],
  ['db', FEDORA],
  ['db', 'hosts: files'],
  ['db', 'hosts: files [NOTFOUND=return] dns'],
  ['localhost', 'hosts: ldap files'],
  ['127.1', ''],
])('leaves %s to the C library with the sources %j', (name, nsswitch) => {
  expect(plan(name, { nsswitch })).toEqual({ kind: 'system' });
});
