import { seededRandom } from '@lictor/base';
import type { Step } from '../step.ts';
import { agentStep } from './agent.ts';
import { catalogReadStep, catalogWriteStep } from './catalog.ts';
import { Chooser } from './chooser.ts';
import { configStep } from './config.ts';
import { intentionStep } from './intentions.ts';
import { kvStep } from './kv.ts';
import { otherStep } from './other.ts';
import { sessionStep } from './session.ts';
import { txnStep } from './txn.ts';

/** Groups with their weights. Groups with more state get more requests. */
const WEIGHTS = [
  [kvStep, 3],
  [sessionStep, 2],
  [txnStep, 2],
  [catalogWriteStep, 2],
  [catalogReadStep, 3],
  [agentStep, 3],
  [intentionStep, 2],
  [configStep, 2],
  [otherStep, 1],
] as const;
const GROUPS = WEIGHTS.flatMap(([group, weight]) => Array.from({ length: weight }, () => group));

/** Creates `count` requests that depend on each other. The same seed gives the same requests. */
export function generateSteps(seed: number, count: number): Step[] {
  const choose = new Chooser(seededRandom(seed));
  return Array.from({ length: count }, () => choose.pick(GROUPS)(choose));
}
