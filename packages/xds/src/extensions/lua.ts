import type { ExtensionArguments } from '@lictor/mesh/internal';
import { namedConfig, type Resources } from '../proto/index.ts';
import type { ExtensionContext } from './context.ts';
import { editChains, insertHttpFilter } from './filters.ts';

export function applyLua({ resources }: ExtensionContext, { Listener, Script }: ExtensionArguments<'builtin/lua'>): Partial<Resources> {
  const filter = namedConfig('envoy.filters.http.lua', 'envoy.extensions.filters.http.lua.v3.Lua', {
    default_source_code: { inline_string: Script },
  });
  return editChains(resources, Listener || 'inbound', (filters) => insertHttpFilter(filters, filter));
}
