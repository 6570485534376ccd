import { parseHostPortOr } from '../../host-port.ts';
import type { ResolveHost } from './host-cache.ts';

const UNAVAILABLE = 14;
/** The port of a gRPC target that names none. */
const DEFAULT_PORT = 443;

interface Target {
  readonly path: string;
}

type Listener<Result> = (endpoints: Result, attributes: Record<string, unknown>, serviceConfig: null, note: string) => unknown;

interface ResolverClass<Result> {
  new (target: Target, listener: Listener<Result>): { updateResolution(): void; destroy(): void };
  getDefaultAuthority(target: Target): string;
}

/** The part of `experimental` in grpc-js that a resolver needs. Callers pass it, because this package does not depend on grpc-js. */
interface GrpcResolvers<Result> {
  registerResolver(scheme: string, resolver: ResolverClass<Result>): void;
  statusOrFromValue(endpoints: { addresses: { host: string; port: number }[] }[]): NoInfer<Result>;
  statusOrFromError(error: { code: typeof UNAVAILABLE; details: string }): NoInfer<Result>;
}

/**
 * Registers a scheme for gRPC targets, because the `dns` scheme of grpc-js waits in Node's queue for getaddrinfo. A target is resolved once,
 * so each channel must make only one call.
 * @returns a function that turns `host:port` into a target
 */
export function registerGrpcResolver<Result>(
  grpc: GrpcResolvers<Result>,
  scheme: string,
  resolve: ResolveHost,
): (address: string) => string {
  class HostResolver {
    readonly #address: string;
    #listener: Listener<Result> | undefined;
    #hasStarted = false;

    static getDefaultAuthority({ path }: Target): string {
      return path;
    }

    constructor({ path }: Target, listener: Listener<Result>) {
      this.#address = path;
      this.#listener = listener;
    }

    updateResolution(): void {
      if (!this.#hasStarted) void this.#resolve();
      this.#hasStarted = true;
    }

    destroy(): void {
      this.#listener = undefined;
    }

    async #resolve(): Promise<void> {
      const { host, port } = parseHostPortOr(this.#address, DEFAULT_PORT);
      const endpoints = await resolve(host).then(
        (found) => grpc.statusOrFromValue(found.map((address) => ({ addresses: [{ host: address, port }] }))),
        () => grpc.statusOrFromError({ code: UNAVAILABLE, details: `Name resolution failed for target dns:${this.#address}` }),
      );
      this.#listener?.(endpoints, {}, null, '');
    }
  }
  grpc.registerResolver(scheme, HostResolver);
  return (address) => `${scheme}:${address}`;
}
