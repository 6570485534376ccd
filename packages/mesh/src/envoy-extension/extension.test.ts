import { describe, expect, it } from 'vitest';
import { parseConfigEntry } from '../config-entry/parse.ts';
import { validateExtensions } from './extension.ts';
import { parseVersionConstraint } from './version-constraint.ts';

const LUA = { Name: 'builtin/lua', Arguments: { Listener: 'inbound', Script: '--' } };
const LOCAL = { Target: { URI: 'localhost:9191' } };
const REMOVE = { ResourceFilter: { ResourceType: 'cluster', TrafficDirection: 'inbound' }, Op: 'remove', Path: '/a' };
const wasm = (Code: object): object => ({ Protocol: 'tcp', ListenerType: 'inbound', PluginConfig: { VmConfig: { Code } } });
const entryWith = (...EnvoyExtensions: object[]) => parseConfigEntry({ Kind: 'proxy-defaults', Name: 'global', EnvoyExtensions });

describe('an entry that still parses, as stored ones must, is refused', () => {
  it.each<[string, object, string]>([
    ['other', {}, 'is not a built-in extension'],
    ['lua', { Script: '--' }, 'Listener must be'],
    ['lua', { ...LUA.Arguments, ProxyType: 'mesh-gateway' }, 'ProxyType: invalid value'],
    ['aws/lambda', {}, 'ARN is required'],
    ['aws/lambda', { ARN: 'arn:aws:lambda:bucket.s3:1:function:f' }, 'ARN must have the form'],
    ['ext-authz', {}, 'exactly one of Config.GrpcService'],
    ['ext-authz', { Config: { GrpcService: LOCAL, HttpService: LOCAL } }, 'exactly one of Config.GrpcService'],
    ['ext-authz', { Config: { GrpcService: { Target: { URI: 'localhost.test:1' } } } }, 'Config.GrpcService.Target: URI must be localhost'],
    ['ext-authz', { Config: { GrpcService: { Target: { URI: ':1', Timeout: '-1s' } } } }, 'Timeout: must be from 1ms'],
    ['ext-authz', { Config: { HttpService: { ...LOCAL, AuthorizationRequest: { AllowedHeaders: [{}] } } } }, 'exactly one of Contains'],
    ['otel-access-logging', { Config: { GrpcService: LOCAL, Body: {} } }, 'Config.Body: must be a text'],
    ['property-override', {}, 'at least one patch'],
    ['property-override', { Patches: [REMOVE, { ...REMOVE, Op: 'add' }] }, 'Patches.1: the Op "add" needs a Value'],
    ['property-override', { Patches: [{ ...REMOVE, Path: '/' }] }, 'Path must be'],
    ['wasm', wasm({}), 'exactly one of Local'],
    ['wasm', wasm({ Remote: { HttpURI: { URI: 'https://files/a', Service: { Name: 'files' } } } }), 'SHA256'],
  ])('for builtin/%s with %j', (name, Arguments, message) => {
    const entry = entryWith(LUA, { Name: `builtin/${name}`, Arguments });
    expect(() => validateExtensions(entry)).toThrow(`1 error occurred:\n\t* invalid EnvoyExtensions[1][builtin/${name}]: `);
    expect(() => validateExtensions(entry)).toThrow(message);
  });

  it('for malformed versions, and for too many extensions', () => {
    const versions = entryWith({ ...LUA, EnvoyVersion: 'new', ConsulVersion: '1,' });
    expect(() => validateExtensions(versions)).toThrow(/EnvoyVersion: Malformed.*ConsulVersion: Malformed/s);
    expect(() => validateExtensions(entryWith(...Array.from({ length: 33 }, () => LUA)))).toThrow('maximum element count 32');
  });
});

describe('the version 1.37.2', () => {
  it.each(['', 'v1.37.2', '>=1.37', '> 1.9', '<= 1.37.2', '!= 1.37', '~> 1.36', '~> 1.37.1', '> 1.37.2-dev, < 2'])(
    'satisfies "%s"',
    (text) => {
      expect(parseVersionConstraint(text)('1.37.2')).toBe(true);
    },
  );

  it.each(['1.37', '> 1.37.2', '< 1.37.2', '!= 1.37.2', '~> 1.36.0', '~> 1.38', '> 1, < 1.37'])('does not satisfy "%s"', (text) => {
    expect(parseVersionConstraint(text)('1.37.2')).toBe(false);
  });
});
