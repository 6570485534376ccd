import type { Pod, Service } from '../api/resources.ts';
import { GROUP, INJECT_STATUS } from '../common/names.ts';

export interface PodSketch {
  readonly namespace?: string;
  /** The label `app`. Default: the name up to its first dash. */
  readonly app?: string;
  readonly account?: string;
  readonly node?: string;
  /** The annotations without their prefix. */
  readonly annotations?: Readonly<Record<string, string>>;
  /** The container's ports by their names. Default: `http` at 8080. */
  readonly ports?: Readonly<Record<string, number>>;
  readonly metadata?: Partial<Pod['metadata']>;
  readonly status?: Pod['status'];
}

/** Returns an injected pod. */
export function podWith(name: string, sketch: PodSketch = {}): Pod {
  const { namespace = 'shop', app = name.replace(/-.*/, ''), account = 'default', node = 'n1', ports = { http: 8080 } } = sketch;
  const annotations = Object.fromEntries(Object.entries(sketch.annotations ?? {}).map(([key, text]) => [`${GROUP}/${key}`, text]));
  const declared = Object.entries(ports).map(([portName, containerPort]) => ({ name: portName, containerPort }));
  return {
    metadata: {
      name,
      namespace,
      annotations,
      ...sketch.metadata,
      labels: { app, [INJECT_STATUS]: 'injected', ...sketch.metadata?.labels },
    },
    spec: { nodeName: node, serviceAccountName: account, containers: [{ name: 'app', image: 'app:1', ports: declared }] },
    status: sketch.status ?? runningAt('10.1.0.1'),
  };
}

export function runningAt(podIP: string, isReady = true): NonNullable<Pod['status']> {
  return { phase: 'Running', podIP, hostIP: '192.168.0.1', conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] };
}

/** Returns a Service that by default leads from port 80 to port 8080 of the pods whose label `app` is its name. */
export function serviceWith(name: string, spec: Service['spec'] = {}, metadata: Partial<Service['metadata']> = {}): Service {
  return {
    metadata: { name, namespace: 'shop', ...metadata },
    spec: { selector: { app: name }, ports: [{ name: 'http', port: 80, targetPort: 8080 }], ...spec },
  };
}
