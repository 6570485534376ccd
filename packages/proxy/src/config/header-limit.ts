import { OpaqueConfig } from '@lictor/mesh/internal';
import type { InboundSnapshot } from '@lictor/protocol/internal';
import { MAX_HEADER_BYTES } from '@lictor/traffic/internal';

type Config = InboundSnapshot['Config'];

/** Caches the limit of each configuration, because every request needs it. Zero stands for the default. */
const limits = new WeakMap<Config, number>();

/** Returns the limit in bytes that `max_request_headers_kb` sets, at most 96 KiB, or undefined when the key is absent or unusable. */
export function maxRequestHeaderBytes(config: Config | undefined): number | undefined {
  if (config === undefined) return undefined;
  let bytes = limits.get(config);
  if (bytes === undefined) {
    const kibibytes = new OpaqueConfig(config, () => undefined).count('max_request_headers_kb') ?? 0;
    bytes = Math.min(kibibytes * 1024, MAX_HEADER_BYTES);
    limits.set(config, bytes);
  }
  return bytes === 0 ? undefined : bytes;
}
