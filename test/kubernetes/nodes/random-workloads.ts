import { randomInteger, seededRandom } from '@lictor/base';
import { type Listener, type Manifest, pod, service } from './manifests.ts';

/** A port of a Service, or one of a pod, which is dialled at its IP. */
export type Target = { readonly service: string; readonly port: number } | { readonly pod: string; readonly port: number };

export interface Workloads {
  readonly manifests: readonly Manifest[];
  readonly targets: readonly Target[];
}

const BINDS = [undefined, undefined, '$(POD_IP)', '127.0.0.1'] as const;

/** Returns applications of one or two pods with up to three ports, each behind up to three Services whose ports may share a target. */
export function randomWorkloads(seed: number, applications: number): Workloads {
  const random = seededRandom(seed);
  const upTo = (most: number): number[] => Array.from({ length: 1 + randomInteger(random, most) }, (_, at) => at);
  const pick = <T>(items: readonly T[]): T => items[randomInteger(random, items.length)] as T;
  const manifests: Manifest[] = [];
  const targets: Target[] = [];
  for (let number = 0; number < applications; number++) {
    const app = `app${number}`;
    const listeners = upTo(3).map((at): Listener => {
      // The first application always answers, so that two surveys never agree merely by failing.
      const bind = pick(number === 0 ? BINDS.slice(0, -1) : BINDS);
      return { port: 8080 + at, ...(bind && { bind }), ...(pick([true, false]) && { name: `port${at}` }) };
    });
    const pods = upTo(2).map((at) => `${app}-${at}`);
    manifests.push(...pods.map((name) => pod(name, { listeners })));
    const exposed = new Set<number>();
    for (const name of upTo(3).map((at) => `${app}-service${at}`)) {
      const ports = upTo(3).map((at) => {
        const listener = pick(listeners);
        exposed.add(listener.port);
        // A port of the Service may have the number of another port of the pod.
        return { name: `p${at}`, port: pick([80, 8080]) + at, targetPort: pick([listener.name, undefined]) ?? listener.port };
      });
      const isHeadless = pick([true, false, false]);
      manifests.push(service(name, { selector: { app }, ports, ...(isHeadless && { clusterIP: 'None' }) }));
      if (!isHeadless) targets.push(...ports.map(({ port }) => ({ service: name, port })));
    }
    targets.push(...pods.flatMap((name) => [...exposed].map((port) => ({ pod: name, port }))));
  }
  return { manifests, targets };
}
