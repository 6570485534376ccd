import { X509Certificate } from 'node:crypto';
import { PrivateCaService, stubAwsEnvironment } from '@lictor/cloud/internal/testing';
import { expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { missingPrograms } from '../support/process.ts';
import { ask } from '../traffic/support/apps.ts';
import { PROXIES, TestMesh } from '../traffic/support/mesh.ts';

const SERVER = [
  ...'-server -bootstrap -data-dir=data -bind=127.0.0.1 -node=one'.split(' '),
  '-hcl=performance { raft_multiplier = 1 leave_drain_time = "0s" }',
  '-hcl=connect { enabled = true ca_provider = "aws-pca" ca_config { delete_on_exit = true } }',
];

it.runIf(missingPrograms('openssl').length === 0)('AWS Private CA serves a mesh, through a restart and until it is replaced', async () => {
  const aws = new PrivateCaService();
  stubAwsEnvironment(await aws.start());
  aws.faults.set('DescribeCertificateAuthority', ['CREATING']);
  aws.faults.set('GetCertificate', ['RequestInProgressException']);
  const agent = await TestAgent.create();
  const mesh = new TestMesh(agent, 'built-in');
  onTestFinished(() => mesh.stop());
  await agent.start(...SERVER);
  const leafOf = (service: string) =>
    agent
      .json<{ CertPEM: string }>(`/v1/agent/connect/ca/leaf/${service}`)
      .then(({ CertPEM }) => new X509Certificate(CertPEM).issuer, String);
  const states = () => [...aws.cas.values()].map(({ status }) => status);
  const configure = (body: object) => mesh.put('/v1/connect/ca/configuration', body);
  await expect.poll(() => leafOf('first')).toMatch(/^CN=pri-\w+\.aws\.ca\./);

  aws.faults.set('IssueCertificate', ['ThrottlingException']);
  const [ports] = await Promise.all([mesh.caller('api'), mesh.service('api', { kind: PROXIES.at(-1) ?? 'built-in' })]);
  await expect.poll(() => ask(ports.api).then(({ app }) => app, String)).toBe('api');
  expect(aws.faults.get('IssueCertificate')).toEqual([]);
  expect(agent.process.output).not.toMatch(/not available|canary/);

  // AWS remembers the token of a creation only for five minutes, so the next leader must find the CA by the stored state.
  for (const ca of aws.cas.values()) Object.assign(ca, { token: 'forgotten' });
  const issuer = await leafOf('first');
  await agent.process.stop();
  await agent.start(...SERVER);
  await expect.poll(() => leafOf('second')).toBe(issuer);
  expect(await agent.json('/v1/connect/ca/configuration')).toMatchObject({ State: { CA_ARN: [...aws.cas.keys()][0] } });

  const rsa = { Provider: 'aws-pca', Config: { PrivateKeyType: 'rsa', PrivateKeyBits: 2048 } };
  await expect(configure(rsa)).rejects.toThrow('does not support cross-signing');
  expect(states()).toEqual(['ACTIVE', 'DELETED']);

  await configure({ Provider: 'consul', Config: {}, ForceWithoutCrossSigning: true });
  await expect.poll(states).toEqual(['DELETED', 'DELETED']);
  await configure({ Provider: 'aws-pca', Config: {} });
  await expect.poll(() => leafOf('third')).toMatch(/\.aws\.ca\./);
});
