/// <reference types="node" preserve="true" />
/** The production implementations of the ports. The core packages use the real clock and random source nowhere else. */
export { writeFileAtomic } from './atomic-file.ts';
export { systemClock } from './clock.ts';
export { malformedAnswerText, refusedAnswerBytes } from './malformed-answer.ts';
export { forwardThrough, requestOutside, tunnelThrough } from './outside-request.ts';
export { systemRandom } from './random.ts';
export { proxyAuthorization, webProxyFor } from './web-proxy.ts';
export { SliceQueue, type TurnBudget, turnBudgetOf } from './time-slicer.ts';
