import type { ResourceReference } from '../config-entry/kinds/resource-reference.ts';

/** One line of an entry's `Status`. Clients match types, reasons and messages, so they are Consul's wherever Consul has the case. */
export interface Condition {
  readonly Type: 'Accepted' | 'Bound' | 'Conflicted' | 'PartiallyInvalid' | 'ResolvedRefs';
  readonly Status: 'True' | 'False';
  readonly Reason: string;
  readonly Message: string;
  /** The listener or parent that the condition describes; empty for the entry itself. */
  readonly Resource: ResourceReference;
}

const ITSELF: ResourceReference = { Kind: '', Name: '', SectionName: '' };

export function trueCondition(Type: Condition['Type'], Reason: string, Message: string, Resource = ITSELF): Condition {
  return { Type, Status: 'True', Reason, Message, Resource };
}

export function falseCondition(Type: Condition['Type'], Reason: string, Message: string, Resource = ITSELF): Condition {
  return { Type, Status: 'False', Reason, Message, Resource };
}

/** Whether a condition reports a problem. `Conflicted` and `PartiallyInvalid` do so when they are true, all other types when they are false. */
export function isFailure({ Type, Status }: Condition): boolean {
  return (Status === 'True') === (Type === 'Conflicted' || Type === 'PartiallyInvalid');
}
