import { ApiError, type TxnOperationRequest } from '@lictor/sdk';
import type { ControllerContext } from './context.ts';

export const READINESS_TYPE = 'kubernetes-readiness';

/** The check that shows the readiness of a pod in the catalog. */
export interface Readiness {
  readonly id: string;
  readonly status: 'passing' | 'critical';
}

/** The servers have refused a transaction for its content. */
export class Refusal extends Error {}

/** Applies all operations or none. @throws Refusal, or another error when the outcome is not known */
export async function transact(
  operations: readonly TxnOperationRequest[],
  context: Pick<ControllerContext, 'servers' | 'signal'>,
): Promise<void> {
  const { servers, signal } = context;
  const { committed, Errors } = await servers.txn.apply(operations, { signal }).catch((error: unknown) => {
    throw error instanceof ApiError && (error.status === 400 || error.status === 413) ? new Refusal(error.body) : error;
  });
  if (!committed) throw new Refusal(Errors?.[0]?.What);
}

export function readinessOf(namespace: string | undefined, serviceId: string, isReady: boolean): Readiness {
  return { id: `${namespace}/${serviceId}`, status: isReady ? 'passing' : 'critical' };
}

/** Returns the operations that turn the check `before` of an instance into `wanted`. `failure` is its output while it is critical. */
export function readinessOperations(
  { node, serviceId }: { readonly node: string; readonly serviceId: string },
  before: { readonly id: string; readonly status: string } | undefined,
  wanted: Readiness | undefined,
  failure: string,
): TxnOperationRequest[] {
  const operations: TxnOperationRequest[] = [];
  if (before?.id === wanted?.id && before?.status === wanted?.status) return operations;
  if (before !== undefined && before.id !== wanted?.id)
    operations.push({ Check: { Verb: 'delete', Check: { Node: node, CheckID: before.id } } });
  if (wanted === undefined) return operations;
  const { id: CheckID, status: Status } = wanted;
  const Output = Status === 'passing' ? 'Kubernetes health checks passing' : failure;
  const Check = { Node: node, CheckID, Name: 'Kubernetes Readiness Check', Type: READINESS_TYPE, ServiceID: serviceId, Status, Output };
  return [...operations, { Check: { Verb: 'set', Check } }];
}
