import type { KubernetesCluster } from '../support/cluster.ts';

/** Calls the guide's `web` ten times a second, directly and through the gateway, from before `change` until after it. Returns the calls that failed. */
export async function failuresDuring(cluster: KubernetesCluster, change: () => Promise<unknown>): Promise<string[]> {
  const callers = [
    ['shop deploy/client', 'http://web/'],
    ['shop outsider', 'http://front/'],
  ] as const;
  const loop = (url: string): string =>
    `while [ ! -e /tmp/stop ]; do timeout 30 wget -qO- ${url} 2>&1 || date; usleep 100000; done >/tmp/calls`;
  const callsGoOn = `n=$(wc -l </tmp/calls); while [ $(wc -l </tmp/calls) -lt $((n + 5)) ]; do usleep 100000; done`;
  await Promise.all(callers.map(([pod]) => cluster.inPod(pod, 'rm -f /tmp/stop; : >/tmp/calls')));
  const loops = Promise.all(callers.map(([pod, url]) => cluster.inPod(pod, `${loop(url)}; cat /tmp/calls`)));
  try {
    await Promise.all(callers.map(([pod]) => cluster.inPod(pod, callsGoOn)));
    await change();
  } finally {
    await Promise.all(callers.map(([pod]) => cluster.inPod(pod, `${callsGoOn}; touch /tmp/stop`)));
  }
  return (await loops).flatMap((calls) => calls.split('\n')).filter((line) => !/^v[12]$/.test(line));
}
