import { ALL_OPTIONS } from '@lictor/config/internal';
import { sourcesOf } from './sources.ts';

const PROXY_SETTING = /(?:text|positive)\((\w+)(?:\.Config)?, '([a-z_]+)'\)/g;

/** Returns the keys of an agent's configuration with their types, and the settings in a sidecar's `proxy.config` and its upstreams. */
export function configurationEntries(): string[] {
  const settings = sourcesOf('proxy/src/config').flatMap((text) =>
    [...text.matchAll(PROXY_SETTING)].map(([, of, key]) => `${of === 'upstream' ? 'upstream' : 'proxy'}.config.${key}`),
  );
  return [...ALL_OPTIONS.map(({ key, type }) => `${key} ${type}`), ...settings];
}
