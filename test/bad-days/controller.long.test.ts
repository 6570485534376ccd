import { RESOURCE_KINDS } from '@lictor/kubernetes/internal/testing';
import { expect, it } from 'vitest';
import { startRelease } from '../kubernetes/support/release.ts';
import { hasKubernetes } from '../support/control-plane.ts';
import { run } from '../support/process.ts';

const SERVICE_DEFAULTS = RESOURCE_KINDS.find(({ kind }) => kind === 'ServiceDefaults') ?? expect.unreachable();
const SERVICES = 40;
const PATIENT = { timeout: 60_000, interval: 100 };

it.runIf(hasKubernetes())('a controller without a free descriptor stays up, and then does the work that has failed', async () => {
  await using stack = new AsyncDisposableStack();
  const { kube, servers, startController } = await startRelease(stack);
  const controller = startController();
  const limitTo = (files: number) => run('prlimit', [`--pid=${controller.pid}`, `--nofile=${files}:`]);
  const create = (name: string) => kube.create(SERVICE_DEFAULTS, { metadata: { namespace: 'default', name }, spec: { protocol: 'http' } });
  const entries = async (): Promise<number> => (await servers.config.list('service-defaults')).value.length;
  await expect.poll(() => create('first'), PATIENT).toBeDefined();
  await expect.poll(entries, PATIENT).toBe(1);

  expect((await limitTo(0)).code).toBe(0);
  // So many changes at once need more connections than the controller has open.
  await Promise.all(Array.from({ length: SERVICES }, (_, at) => create(`app-${at}`)));
  await controller.waitFor(/EMFILE/);
  await limitTo(1024);
  await expect.poll(entries, PATIENT).toBe(1 + SERVICES);
  expect(controller.running).toBe(true);
  expect(controller.output).not.toContain('A background task has failed');
});
