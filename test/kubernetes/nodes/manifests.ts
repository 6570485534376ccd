// Short forms of the manifests that the tests of workloads apply. A pod answers `POD PORT` at each of its ports.

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly [field: string]: unknown };
  readonly spec?: object;
}

export interface Listener {
  readonly port: number;
  /** Default: all addresses. */
  readonly bind?: '$(POD_IP)' | '127.0.0.1';
  /** A port without a name is not declared in the pod. */
  readonly name?: string;
}

export interface PodSketch {
  readonly listeners?: readonly Listener[];
  /** Default: the label `app` with the pod's name up to its first dash. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly container?: object;
  readonly spec?: object;
}

export const GROUP = 'consul.hashicorp.com';

export function manifest(kind: string, name: string, spec?: object, apiVersion = 'v1'): Manifest {
  return { apiVersion, kind, metadata: { name }, ...(spec && { spec }) };
}

export function pod(name: string, { listeners = [], labels, annotations, container, spec }: PodSketch = {}): Manifest {
  const serve = ({ port, bind }: Listener): string =>
    `mkdir -p /tmp/${port}/cgi-bin; cd /tmp/${port}; echo ${name} ${port} >index.html; echo app_up 1 >stats
     printf '#!/bin/sh\\nsleep 16; echo; echo late' >cgi-bin/slow; chmod +x cgi-bin/slow; httpd -p ${bind ? `${bind}:` : ''}${port}`;
  const app = {
    name: 'app',
    image: 'busybox:1.37',
    command: ['sh', '-c', [...listeners.map(serve), 'trap exit TERM; sleep infinity & wait'].join('\n')],
    env: [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }],
    ports: listeners.flatMap((each) => (each.name === undefined ? [] : { name: each.name, containerPort: each.port })),
    ...container,
  };
  const metadata = { name, labels: labels ?? { app: name.replace(/-.*/, '') }, annotations };
  return { ...manifest('Pod', name, { containers: [app], ...spec }), metadata };
}

/** By default it leads from port 80 to port 8080 of the pods whose label `app` is its name. */
export function service(name: string, spec: object = {}): Manifest {
  return manifest('Service', name, { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }], ...spec });
}

export function allow(destination: string, ...sources: readonly string[]): Manifest {
  const spec = { destination: { name: destination }, sources: sources.map((name) => ({ name, action: 'allow' })) };
  return resource('ServiceIntentions', destination.replace('*', 'all'), spec);
}

export function resource(kind: string, name: string, spec: object): Manifest {
  return manifest(kind, name, spec, `${GROUP}/v1alpha1`);
}
