/// <reference types="node" preserve="true" />
// The implementations of the ports that use the operating system.
export { systemClock, systemRandom } from '@lictor/base/system';
export {
  /** @deprecated Only Lictor's own packages need this. */
  forwardThrough,
  /** @deprecated Only Lictor's own packages need this. */
  malformedAnswerText,
  /** @deprecated Only Lictor's own packages need this. */
  proxyAuthorization,
  /** @deprecated Only Lictor's own packages need this. */
  refusedAnswerBytes,
  /** @deprecated Only Lictor's own packages need this. */
  requestOutside,
  /** @deprecated Only Lictor's own packages need this. */
  tunnelThrough,
  /** @deprecated Only Lictor's own packages need this. */
  webProxyFor,
} from '@lictor/base/system';
