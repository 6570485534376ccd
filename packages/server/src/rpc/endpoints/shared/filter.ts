import {
  checkServiceNodeFilterType,
  compileFilter,
  FilterError,
  type FilterType,
  healthCheckFilterType,
  intentionFilterType,
  nodeFilterType,
  nodeInfoFilterType,
  nodeServiceFilterType,
  serviceDefaultsFilterType,
  serviceInstanceFilterType,
} from '@lictor/mesh/internal';
import {
  type CheckServiceNode,
  type ConfigEntry,
  type HealthCheck,
  type Intention,
  type Node,
  type NodeInfo,
  type NodeService,
  rejected,
  type ServiceInstance,
} from '@lictor/protocol/internal';

/** Whether a row matches the filter expression. Without an expression, all rows match. */
type Predicate<Row> = (row: Row) => boolean;
type PredicateOf<Row> = (expression: string | undefined) => Predicate<Row>;

const wantAll = (): boolean => true;

/** Filters for lists. They must run after ACL filtering, or their results would reveal the content of hidden rows. */
export const nodeFilter: PredicateOf<Node> = predicateOver(nodeFilterType);
export const nodeInfoFilter: PredicateOf<NodeInfo> = predicateOver(nodeInfoFilterType);
export const nodeServiceFilter: PredicateOf<NodeService> = predicateOver(nodeServiceFilterType);
export const serviceInstanceFilter: PredicateOf<ServiceInstance> = predicateOver(serviceInstanceFilterType);
export const checkFilter: PredicateOf<HealthCheck> = predicateOver(healthCheckFilterType);
export const checkServiceNodeFilter: PredicateOf<CheckServiceNode> = predicateOver(checkServiceNodeFilterType);
export const configEntryFilter: PredicateOf<ConfigEntry> = predicateOver(serviceDefaultsFilterType);
export const intentionFilter: PredicateOf<Intention> = predicateOver(intentionFilterType);

function predicateOver<Row>(type: FilterType): PredicateOf<Row> {
  return (expression) => {
    if (expression === undefined || expression === '') return wantAll;
    try {
      return compileFilter(expression, type);
    } catch (thrown) {
      if (!(thrown instanceof FilterError)) throw thrown;
      throw rejected(`Failed to create boolean expression evaluator: ${thrown.message}`, { cause: thrown });
    }
  };
}
