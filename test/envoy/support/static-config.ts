import type { Resources } from '@lictor/xds/internal';

interface Reference {
  readonly name: string;
  readonly sds_config?: { readonly ads?: object };
  readonly config_discovery?: object;
  readonly rds?: { readonly route_config_name: string };
  readonly eds_cluster_config?: { readonly service_name?: string };
}

/** A bootstrap that contains all resources, each in the place that refers to it. @throws Error when a reference has no resource */
export function staticConfig({ listeners, clusters, secrets, routes, endpoints, filters = [] }: Resources): string {
  const missing = (name: string): never => {
    throw new Error(`there is no resource ${name}`);
  };
  const inline = (_key: string, value: Reference | null | undefined): unknown => {
    if (value?.sds_config?.ads !== undefined) return { name: value.name };
    if (value?.config_discovery !== undefined) return filters.find(({ name }) => name === value.name) ?? missing(value.name);
    if (value?.rds !== undefined) {
      const wanted = value.rds.route_config_name;
      return { ...value, rds: undefined, route_config: routes.find(({ name }) => name === wanted) ?? missing(wanted) };
    }
    if (value?.eds_cluster_config === undefined) return value;
    const wanted = value.eds_cluster_config.service_name ?? value.name;
    const load_assignment = endpoints.find(({ cluster_name }) => cluster_name === wanted) ?? missing(wanted);
    return { ...value, type: 'STATIC', eds_cluster_config: undefined, load_assignment };
  };
  const layers = [{ name: 'base', static_layer: { 're2.max_program_size.error_level': 1_048_576 } }];
  const node = { id: 'static', cluster: 'static' };
  return JSON.stringify({ node, layered_runtime: { layers }, static_resources: { listeners, clusters, secrets } }, inline);
}
