import type { ExplainedDecision } from '@lictor/mesh/internal';
import { useLive } from '../../api/live.ts';
import { link } from '../../api/location.ts';
import { Notice } from '../../components/values.tsx';
import { queryOf } from './pair.ts';

/** What is decided about a call to the destination that no intention names. It is undefined while that is not known. */
export function useDefaultDecision(destination = '*'): ExplainedDecision | undefined {
  return useLive<ExplainedDecision>(`/v1/connect/intentions/explain?${queryOf({ Source: '*', Destination: destination })}`).value;
}

/** States the default policy, without which a list of intentions does not say who may call. */
export function DefaultPolicy({ destination }: { destination?: string | undefined }) {
  const { defaultVerdict, ruleId } = useDefaultDecision(destination) ?? {};
  if (defaultVerdict === undefined) return null;
  const calls = destination === undefined ? 'a call' : `a call to ${destination}`;
  const statement = (
    <>
      The default policy is <strong>{defaultVerdict}</strong>: {calls} that no intention matches is{' '}
      {defaultVerdict === 'allow' ? 'allowed' : 'denied'}.{ruleId !== undefined && ' An intention from * comes before it.'}
    </>
  );
  if (defaultVerdict === 'deny' || ruleId !== undefined) return <p>{statement}</p>;
  return (
    <Notice tone="warn">
      {statement} <a href={link('intentions', 'observe')}>See what default deny would break.</a>
    </Notice>
  );
}
