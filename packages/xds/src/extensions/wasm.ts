import type { ExtensionArguments } from '@lictor/mesh/internal';
import { namedConfig, type ProtoMessage, protoDuration, type Resources, typedText } from '../proto/index.ts';
import type { ExtensionContext } from './context.ts';
import { editChains, insertFilter, insertHttpFilter, readsHttp } from './filters.ts';
import { addServiceCluster, targetRetries } from './targets.ts';

type Arguments = ExtensionArguments<'builtin/wasm'>;
type Plugin = Arguments['PluginConfig'];

const FETCH_TIMEOUT_MS = 1000;

/** Runs a WebAssembly module in the chains that have its protocol. */
export function applyWasm(context: ExtensionContext, { Protocol, ListenerType, PluginConfig }: Arguments): Partial<Resources> {
  const layer = Protocol === 'http' ? 'http' : 'network';
  const filter = namedConfig(`envoy.filters.${layer}.wasm`, `envoy.extensions.filters.${layer}.wasm.v3.Wasm`, {
    config: pluginConfig(context, PluginConfig),
  });
  return editChains(context.resources, ListenerType || 'inbound', (filters) => {
    if (layer === 'http') return insertHttpFilter(filters, filter);
    return readsHttp(filters) ? filters : insertFilter(filters, filter);
  });
}

function pluginConfig(context: ExtensionContext, plugin: Plugin): ProtoMessage<'envoy.extensions.wasm.v3.PluginConfig'> {
  const { VmID, Runtime, Code, Configuration, EnvironmentVariables: variables } = plugin.VmConfig;
  const capabilities = Object.keys(plugin.CapabilityRestrictionConfiguration.AllowedCapabilities);
  return {
    name: plugin.Name,
    root_id: plugin.RootID,
    failure_policy: context.isRequired ? 'FAIL_CLOSED' : 'FAIL_OPEN',
    configuration: typedText(plugin.Configuration),
    capability_restriction_config: { allowed_capabilities: Object.fromEntries(capabilities.map((name) => [name, {}])) },
    vm_config: {
      vm_id: VmID,
      runtime: `envoy.wasm.runtime.${Runtime || 'v8'}`,
      code: codeSource(context, Code),
      configuration: typedText(Configuration),
      environment_variables: { host_env_keys: variables.HostEnvKeys, key_values: variables.KeyValues },
    },
  };
}

function codeSource(
  context: ExtensionContext,
  { Local, Remote }: Plugin['VmConfig']['Code'],
): ProtoMessage<'envoy.config.core.v3.AsyncDataSource'> {
  if (Local.Filename !== '') return { local: { filename: Local.Filename } };
  const { URI: uri, Service, Timeout } = Remote.HttpURI;
  const http_uri = { uri, cluster: addServiceCluster(context, Service.Name, 'http'), timeout: protoDuration(Timeout || FETCH_TIMEOUT_MS) };
  return { remote: { http_uri, sha256: Remote.SHA256, retry_policy: targetRetries(Remote.RetryPolicy) } };
}
