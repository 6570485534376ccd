import { experimental, status } from '@grpc/grpc-js';
import { parseHostPortOr } from '@lictor/base';
import { resolveHostNow } from '@lictor/base/system';
import { DEFAULT_GRPC_PORT } from './context.ts';

const SCHEME = 'lictor-check';

/** Returns the channel target for `host:port`. The `dns` scheme of grpc-js would wait in Node's queue for getaddrinfo. */
export function grpcTargetOf(address: string): string {
  experimental.registerResolver(SCHEME, CheckResolver);
  return `${SCHEME}:${address}`;
}

/** Resolves a channel's target once, because a check's channel makes only one call. */
class CheckResolver implements experimental.Resolver {
  readonly #address: string;
  #listener: experimental.ResolverListener | undefined;
  #hasStarted = false;

  static getDefaultAuthority({ path }: experimental.GrpcUri): string {
    return path;
  }

  constructor({ path }: experimental.GrpcUri, listener: experimental.ResolverListener) {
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
    const { host, port } = parseHostPortOr(this.#address, DEFAULT_GRPC_PORT);
    const failure = { code: status.UNAVAILABLE, details: `Name resolution failed for target dns:${this.#address}` };
    const endpoints = await resolveHostNow(host).then(
      (found) => experimental.statusOrFromValue(found.map((address) => ({ addresses: [{ host: address, port }] }))),
      () => experimental.statusOrFromError<experimental.Endpoint[]>(failure),
    );
    this.#listener?.(endpoints, {}, null, '');
  }
}
