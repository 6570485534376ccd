import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import * as grpc from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Mesh } from '@lictor/sdk/connect';
import { createGrpcServer, grpcCallerOf, grpcChannel } from '@lictor/sdk/connect/grpc';
import { listen, onlyPaths, startPrograms, trafficOf } from './testing/harness.ts';

const encode = (text: string): Buffer => Buffer.from(text);

function greeter(greeting: string): grpc.Server {
  const server = new grpc.Server();
  const greet: grpc.handleUnaryCall<string, string> = (call, done) => done(null, `${greeting} ${grpcCallerOf(call).service}`);
  const follow: grpc.handleServerStreamingCall<string, string> = (call) => call.write(String(call.metadata.get('note-bin')));
  server.register('/Greeter/Greet', greet, encode, String, 'unary');
  server.register('/Greeter/Follow', follow, encode, String, 'serverStream');
  return server;
}

function clientOf(...channel: ConstructorParameters<typeof grpc.Client>) {
  const client = new grpc.Client(...channel);
  onTestFinished(() => client.close());
  const metadata = new grpc.Metadata();
  metadata.set('note-bin', encode('bytes'));
  return {
    greet: () =>
      new Promise((resolve) =>
        client.makeUnaryRequest('/Greeter/Greet', encode, String, 'request', (error, answer) => resolve(error?.message ?? answer)),
      ),
    follow: () => client.makeServerStreamRequest('/Greeter/Follow', encode, String, 'request', metadata),
  };
}

const apiClient = (mesh: Mesh) => clientOf(...grpcChannel(mesh, 'api'));

describe('gRPC in the mesh', () => {
  it('balances calls over the instances as they come and go', async () => {
    const { web, api, serve } = await startPrograms();
    const { greet } = apiClient(web);
    expect(await greet()).toMatch(/^14 .*api has no healthy instance/);
    const first = createGrpcServer(api, greeter('hello'));
    await serve(first);
    await serve(createGrpcServer(api, greeter('hi')));
    await expect.poll(async () => new Set([await greet(), await greet()])).toEqual(new Set(['hello web', 'hi web']));
    await once(first.close(), 'close');
    expect([await greet(), await greet()]).toEqual(['hi web', 'hi web']);
  });

  it('decides by method, and ends a stream that a new rule denies', async () => {
    const { web, api, serve, intend } = await startPrograms('grpc');
    await serve(createGrpcServer(api, greeter('hello')));
    const { greet, follow } = apiClient(web);
    const stream = follow();
    expect(await once(stream, 'data')).toEqual(['bytes']);
    const [ended] = await Promise.all([once(stream, 'error'), intend(onlyPaths('/Greeter/Greet'))]);
    const denied = [{ code: grpc.status.PERMISSION_DENIED }];
    expect([ended, await once(follow(), 'error'), await greet()]).toMatchObject([denied, denied, 'hello web']);
  });

  it("reports a status that blames the server as an error of the call's edge", async () => {
    const { cluster, web, api, serve } = await startPrograms('grpc');
    const codes = [grpc.status.NOT_FOUND, grpc.status.INTERNAL];
    const fail: grpc.handleUnaryCall<string, string> = (_call, done) => done({ code: codes.pop()! });
    const server = new grpc.Server();
    server.register('/Greeter/Greet', fail, encode, String, 'unary');
    await serve(createGrpcServer(api, server));
    const { greet } = apiClient(web);
    await Promise.all([greet(), greet()]);
    await expect.poll(trafficOf(cluster)).toMatchObject([{ Source: 'web', Protocol: 'http', Allowed: 2, Errors: 1 }]);
  });

  it('refuses an instance that has the certificate of another service', async () => {
    const { web, agent, enter } = await startPrograms('grpc');
    const Port = await listen(createGrpcServer(await enter('other'), greeter('hello'), { register: false }));
    await agent.client.agent.registerService({ Name: 'api', Address: '127.0.0.1', Port, Connect: { Native: true } });
    await web.waitFor('api');
    expect(await apiClient(web).greet()).toMatch(/svc\/other, not \S+\/svc\/api/);
  });

  it('calls each service behind one gateway by its own name, and lets a stream finish when the resolver moves on', async () => {
    const { web, agent, enter, configure } = await startPrograms('grpc');
    const ports = new Map<string, number>();
    for (const name of ['old', 'new']) {
      await configure('service-intentions', { Sources: [{ Name: 'web', Action: 'allow' }] }, name);
      ports.set(name, await listen(createGrpcServer(await enter(name), greeter(name), { register: false })));
    }
    const gateway = createServer((socket) =>
      socket.once('data', (hello: Buffer) => {
        const [, port = 0] = [...ports].find(([name]) => hello.includes(`${name}.default.dc1`)) ?? [];
        const target = connect(port, '127.0.0.1');
        target.write(hello);
        for (const side of [socket, target]) side.on('error', () => undefined);
        socket.pipe(target).pipe(socket);
      }),
    );
    await configure('terminating-gateway', { Services: [{ Name: 'old' }, { Name: 'new' }] }, 'gateway');
    await agent.client.agent.registerService({
      Kind: 'terminating-gateway',
      Name: 'gateway',
      Address: '127.0.0.1',
      Port: await listen(gateway),
    });
    await configure('service-resolver', { Redirect: { Service: 'old' } });
    const { greet, follow } = apiClient(web);
    await expect.poll(greet).toBe('old web');
    const stream = follow();
    const failed = once(stream, 'error');
    await once(stream, 'data');

    await configure('service-resolver', { Redirect: { Service: 'new' } });
    await expect.poll(greet).toBe('new web');
    await configure('service-splitter', { Splits: ['old', 'new'].map((Service) => ({ Service, Weight: 50 })) });
    await expect.poll(async () => new Set([await greet(), await greet()])).toEqual(new Set(['old web', 'new web']));
    stream.cancel();
    expect(await failed).toMatchObject([{ details: 'Cancelled on client' }]);
  });

  it.each(['tcp', 'grpc'])('serves a caller behind the built-in proxy with the protocol %s', async (protocol) => {
    const { api, agent, serve } = await startPrograms(protocol);
    const port = await serve(createGrpcServer(api, greeter('hello')));
    const sidecar = await agent.addService({ name: 'web', port, upstreams: ['api'] });
    const { greet } = clientOf(`127.0.0.1:${sidecar.upstreamPort('api')}`, grpc.credentials.createInsecure(), {
      'grpc.enable_http_proxy': 0,
    });
    await expect.poll(greet).toBe('hello web');
  });
});
