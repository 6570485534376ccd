import { describe, expect, it } from 'vitest';
import { hideDiscoverySecrets, ignoredPartsOf, parseDiscoveryEntry, plainAddresses, problemOfAddress } from './discovery-entry.ts';

describe('a discovery entry', () => {
  it.each([
    ['provider=aws a=b+c d=e/f', { a: 'b+c', d: 'e/f' }],
    ['  a = b   provider = "aws" ', { a: 'b' }],
    [String.raw`provider=aws "k e \\\" y" = "a \" b\u00e9" c=""`, { 'k e \\" y': 'a " bé', c: '' }],
    ['provider=aws secret_access_key="abc+d="e=f', { secret_access_key: 'abc+d=', e: 'f' }],
    ['provider=aws zone_pattern=us-(?west|east).+ a=b"c', { zone_pattern: 'us-(?west|east).+', a: 'b"c' }],
  ])("has go-discover's syntax: %s", (entry, args) => {
    expect(parseDiscoveryEntry(entry)).toEqual({ provider: 'aws', args });
  });

  it('names a program with its arguments', () => {
    expect(parseDiscoveryEntry('exec= find  -q provider=os')).toEqual({ provider: 'exec', program: 'find', args: ['-q', 'provider=os'] });
  });

  it.each([
    ['provider=aws region', "region: missing '='"],
    ['provider=aws region=', 'region: missing value'],
    ['provider=aws region="a', 'region: unbalanced quotes'],
    ['provider=aws region="a\\"', 'region: unbalanced quotes'],
    ['provider=aws region="\\q"', 'region: invalid escape sequence'],
    ['provider=aws region=a region=b', 'region: duplicate key'],
    ['provider=azure secret_access_key=canary=', 'secret_access_key: a value that contains = needs double quotes'],
    ['provider=azure secret_access_key=a canary', "key 3: missing '='"],
    ['provider=vsphere password=canary', 'the provider vsphere is not supported: use aws, azure, gce, k8s or exec='],
    ['provider=canary', 'unknown provider: use aws, azure, gce, k8s or exec='],
    ['provder=aws secret_access_key=canary', 'unknown provider: use aws, azure, gce, k8s or exec='],
    ['exec= ', 'exec= names no program'],
  ])('is refused without its values: %s', (entry, problem) => {
    expect(problemOfAddress(entry)).toBe(problem);
    expect(hideDiscoverySecrets(entry)).toBe('hidden');
  });

  it.each([
    ['10.0.0.1:8301', '10.0.0.1:8301'],
    ['provider=aws secret_access_key = "a canary" tag_value="a b"', 'provider=aws secret_access_key=hidden tag_value="a b"'],
    ['provider=aws endpoint=https://u:canary@a sekret=canary', 'provider=aws endpoint=hidden sekret=hidden'],
    ['provider=aws tag_key=Role secret_access_key=a Canary7=b', 'provider=aws tag_key=Role secret_access_key=hidden hidden=hidden'],
    ['provider=gce label_key=role label_value=server', 'provider=gce label_key=role label_value=server'],
    ['exec=find -token canary', 'exec=find hidden hidden'],
  ])('%s is shown as %s', (entry, shown) => {
    expect(hideDiscoverySecrets(entry)).toBe(shown);
  });

  it.each([
    ['provider=k8s lable_selector=a', 'lable_selector is ignored: the keys of k8s are kubeconfig, namespace, label_selector'],
    ['provider=azure tag_key=a', 'tag_key is ignored: the keys of azure are'],
    ['provider=gce Canary7=a', 'hidden is ignored: the keys of gce are'],
    ['provider=azure msft_telemetry_opt_in=true', 'Lictor sends no telemetry'],
    ['provider=aws service=eks', 'service is ignored: it must be ec2 or ecs'],
    ['provider=aws addr_type=private_v6', 'addr_type is ignored: it must be'],
    ['provider=aws service=ecs addr_type=public_v4', 'addr_type is ignored: tasks of ECS'],
    ['provider=aws ecs_cluster=a', 'ecs_cluster is ignored: it needs service=ecs'],
    ['provider=aws secret_access_key=canary', 'secret_access_key is ignored: it needs both'],
  ])('names what has no effect: %s', (entry, warning) => {
    expect(ignoredPartsOf(entry)).toEqual([expect.stringContaining(warning)]);
  });

  it('is no plain address', () => {
    expect(plainAddresses(['provider.example', 'exec=a', 'a=b provider = aws', 'exec'])).toEqual(['provider.example', 'exec']);
  });
});
