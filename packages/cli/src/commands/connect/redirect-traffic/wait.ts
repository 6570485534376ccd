import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { type HostPort, sleep } from '@lictor/base';
import { systemClock } from '@lictor/base/system';

/** The dataplane opens its port a moment after its start, and every pause here delays the pod. */
const RETRY_MS = 25;
const RETRY_LATER_MS = 500;
const EARLY_ATTEMPTS = 200;

/** Resolves when the dataplane at the address says that its proxies listen. It has no time limit, and rejects when the signal aborts. */
export async function waitForDataplane(address: HostPort, signal: AbortSignal): Promise<void> {
  for (let attempt = 1; !(await hasStarted(address, signal)); attempt++) {
    await sleep(systemClock, attempt < EARLY_ATTEMPTS ? RETRY_MS : RETRY_LATER_MS, signal);
  }
}

async function hasStarted(address: HostPort, signal: AbortSignal): Promise<boolean> {
  try {
    const request = get({ ...address, path: '/startup', agent: false, signal });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    request.on('error', () => undefined).destroy();
    return response.statusCode === 200;
  } catch {
    return false;
  }
}
