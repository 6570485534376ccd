import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../support/process.ts';
import { ask, createEchoApp } from '../traffic/support/apps.ts';
import { ENVOY, TestMesh } from '../traffic/support/mesh.ts';
import { GrpcMock, SERVING } from './support/grpc-mock.ts';

describe.skipIf(ENVOY === undefined)('a sidecar that denies all callers', () => {
  let mesh: TestMesh;
  let [checkPort, pathPort, app] = [0, 0, 0];
  const check = async (): Promise<unknown> => (await mesh.agent.json<Record<string, unknown>>('/v1/agent/checks'))['health'];
  const setCheck = (fields: object): Promise<void> =>
    mesh.put('/v1/agent/check/register', { Name: 'health', ServiceID: 'api', Interval: '1s', ...fields });
  const expose = (Expose: object): Promise<void> => mesh.write({ Kind: 'service-defaults', Name: 'api', Expose });
  const passing = (output: string, ExposedPort: number): object => ({
    Status: 'passing',
    Output: expect.stringContaining(output),
    ExposedPort,
  });

  beforeAll(async () => {
    [checkPort = 0, pathPort = 0] = await freePorts(2);
    mesh = await TestMesh.startWith('Envoy', `-hcl=ports { expose_min_port = ${checkPort} expose_max_port = ${checkPort} }`);
    await mesh.write({ Kind: 'service-intentions', Name: '*', Sources: [{ Name: '*', Action: 'deny' }] });
    app = await mesh.listen(createEchoApp('api'));
    await mesh.service('api', { app });
  });
  afterAll(() => mesh.stop());

  it('serves exactly an exposed path without TLS, beside one that is unusable', async () => {
    await expose({ Paths: [{ Path: '/no-port' }, { Path: '/metrics', ListenerPort: pathPort, LocalPathPort: app }] });
    await expect.poll(() => ask(pathPort, '/metrics?all')).toMatchObject({ app: 'api', target: '/metrics?all' });
    for (const path of ['/', '/metrics/', '/metrics/../admin']) expect(await ask(pathPort, path)).toMatchObject({ status: 404 });
    expect(await ask(pathPort, '/metrics', { headers: { connection: 'upgrade', upgrade: 'websocket' } })).toMatchObject({ status: 403 });
  });

  it('case-expose-checks: carries an HTTP check while Expose.Checks is set', async () => {
    await setCheck({ HTTP: `http://127.0.0.1:${app}/health?deep` });
    await expose({ Checks: true });
    await expect.poll(check).toMatchObject(passing(`:${checkPort}/health?deep: 200 OK`, checkPort));
    expect(await mesh.admin('api-sidecar-proxy', '/listeners')).toContain('exposed_path_health:');
    await expect.poll(() => mesh.agent.json('/v1/health/checks/api')).toContainEqual(expect.objectContaining({ ExposedPort: checkPort }));
    await expose({});
    await expect.poll(check).toMatchObject(passing(`:${app}/health`, 0));
  });

  it('carries a gRPC check, and follows a change of its definition', async () => {
    await expose({ Checks: true });
    await expect.poll(check).toMatchObject(passing(`:${checkPort}/health`, checkPort));
    await setCheck({ GRPC: `127.0.0.1:${await mesh.listen(new GrpcMock(() => SERVING).server)}/orders` });
    await expect.poll(check).toMatchObject(passing(`:${checkPort}/orders`, checkPort));
    await mesh.put('/v1/agent/check/deregister/health');
    await expect.poll(() => mesh.admin('api-sidecar-proxy', '/listeners')).not.toContain('exposed_path');
  });

  it('carries the check of a service with the built-in proxy, too', async () => {
    await mesh.service('plain', { app, kind: 'built-in', proxy: { Expose: { Checks: true } } });
    await setCheck({ ServiceID: 'plain', HTTP: `http://127.0.0.1:${app}/plain` });
    await expect.poll(check).toMatchObject(passing(`:${checkPort}/plain`, checkPort));
  });
});
