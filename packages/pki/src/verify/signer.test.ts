import { expect, it } from 'vitest';
import { hasOpenssl, openssl } from '../testing/openssl.ts';
import { findSignerFault } from './signer.ts';

const FAULT = 'name constraints do not permit mesh.consul';

it.runIf(hasOpenssl).each([
  ['permitted;URI:.consul', undefined],
  ['permitted;URI:Mesh.consul', undefined],
  ['permitted;DNS:corp.test,excluded;URI:consul', undefined],
  ['permitted;URI:consul', FAULT],
  ['permitted;URI:.mesh.consul', FAULT],
  ['excluded;URI:.consul', FAULT],
  ['permitted;URI:.consul,excluded;URI:mesh.consul', FAULT],
])('applies the name constraints %s as TLS libraries do', (constraints, fault) => {
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -subj /CN=root';
  expect(findSignerFault(openssl(`${request} -addext nameConstraints=${constraints}`.split(' ')), 'mesh.consul')).toBe(fault);
});
