import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { canRunPods, type Pod, PodNetwork } from './support/pods.ts';

const HOST = 'lambda.xx-test-1.amazonaws.com';
const MADE_UP_CREDENTIALS = {
  AWS_ACCESS_KEY_ID: 'MADEUP',
  AWS_SECRET_ACCESS_KEY: 'made-up',
  AWS_SESSION_TOKEN: undefined,
  AWS_EC2_METADATA_DISABLED: 'true',
};

function lambda(Name: string, region: string, InvocationMode = ''): object {
  const Arguments = { ARN: `arn:aws:lambda:${region}:000000000000:function:${Name}`, PayloadPassthrough: true, InvocationMode };
  return { Kind: 'service-defaults', Name, Protocol: 'http', EnvoyExtensions: [{ Name: 'builtin/aws/lambda', Arguments }] };
}

describe.skipIf(!canRunPods())('case-mesh-to-lambda, with a mock of Lambda', () => {
  let network: PodNetwork;
  let web: Pod;
  let gateway: Pod;

  beforeAll(async () => {
    network = new PodNetwork([HOST, 'lambda.xx-test-2.amazonaws.com'], MADE_UP_CREDENTIALS);
    await network.start(HOST);
    await network.hub.app('lambda', 443);
    await network.write(lambda('direct', 'xx-test-1'), lambda('behind', 'xx-test-1', 'asynchronous'), lambda('uncertified', 'xx-test-2'));
    // No name server answers for this region, and the sidecar has to start all the same.
    await network.write(lambda('unresolved', 'xx-test-3'));
    [web, gateway] = await Promise.all([network.addPod(), network.addGateway('behind')]);
    const Upstreams = ['direct', 'behind', 'uncertified', 'unresolved'].map((DestinationName, at) => ({
      DestinationName,
      LocalBindPort: 5000 + at,
    }));
    await network.api('/v1/agent/service/register', { Name: 'web', Port: 8080, Connect: { SidecarService: { Proxy: { Upstreams } } } });
    await web.envoy('-sidecar-for=web');
  });
  afterAll(() => network.stop());

  const invocation = (name: string, from: Pod, type: string): object => ({
    from: from.address,
    target: expect.stringMatching(`^/2015-03-31/functions/.*${name}/invocations$`),
    received: {
      host: HOST,
      'x-amz-invocation-type': type,
      authorization: expect.stringMatching(/Credential=MADEUP\/\d+\/xx-test-1\/lambda\//),
    },
    body: 'payload',
  });

  it('a sidecar signs and sends the invocation', async () => {
    await expect.poll(() => web.call('127.0.0.1:5000', '-d', 'payload')).toMatchObject(invocation('direct', web, 'RequestResponse'));
  });

  it('a terminating gateway does so for its services, and applies the intentions', async () => {
    await expect.poll(() => web.call('127.0.0.1:5001', '-d', 'payload')).toMatchObject(invocation('behind', gateway, 'Event'));
    await network.write({ Kind: 'service-intentions', Name: 'behind', Sources: [{ Name: 'web', Action: 'deny' }] });
    await expect.poll(() => web.call('127.0.0.1:5001')).toEqual({ refused: 'RBAC: access denied' });
  });

  it('a server whose certificate has another name gets nothing', async () => {
    expect(await web.call('127.0.0.1:5002')).toHaveProperty('refused');
    expect(await web.run('curl', '-s', '127.0.0.1:19000/stats?filter=uncertified')).toMatch(/ssl\.fail_verify_san: [1-9]/);
  });
});
