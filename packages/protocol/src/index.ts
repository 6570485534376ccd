export * from './api/index.ts';
export { closestTo } from './encoding/closest.ts';
export { adviseDuration, explainDuration, formatDuration, parseDuration } from './encoding/duration.ts';
export { foldKey } from './encoding/fold-key.ts';
export { HTTP_TOKEN } from './encoding/http-token.ts';
export { type HclDocument, HclError, type InputDocument, parseHcl, parseJsonWithPositions } from './encoding/hcl/index.ts';
export { InputError, type InputPlace, joinInputErrors } from './encoding/input-error.ts';
export { decodeInputText, type InputFormat, parseInput, parseInputJson } from './encoding/input-text.ts';
export { MSGPACK_OPTIONS } from './encoding/msgpack-options.ts';
export { jsonInteger } from './encoding/json-integer.ts';
export { decodeText, TextEncodingError } from './encoding/text.ts';
export { type HostPort, joinHostPort, parseHostPort, parseHostPortOr, splitHostPort } from '@lictor/base';
export { ENVOY_VERSIONS, envoyVersionWarning } from './envoy-versions.ts';
export { assert, ERROR_CODES, type ErrorCode, LictorError } from './errors.ts';
export { hostOfMember, isServerMember, type Member, type MemberStatus, portOfMember, type PortTag } from './member.ts';
export {
  type Clock,
  doneWithin,
  LOG_LEVELS,
  type LogFields,
  type Logger,
  type LogLevel,
  type MetricLabels,
  type Metrics,
  type Random,
  randomInteger,
  randomUuid,
  shuffle,
  shuffled,
  silentLogger,
  silentMetrics,
  sleep,
  type Timer,
} from '@lictor/base';
export { DEV_RAFT_TIMING, type RaftTiming, raftTiming } from './raft-timing.ts';
export * from './rpc/index.ts';
export * as schema from './schema/index.ts';
export { DecodeError, type DecodeOptions, decode } from './schema/index.ts';
export { locateFaults, withHint } from './schema/locate-faults.ts';
export { NO_TOKEN, Secret } from './secret.ts';
export { foldName, isSameName } from './service-name.ts';
export { mapInSteps, runToEnd, type Steps } from '@lictor/base';
export { API_VERSION, LICTOR_VERSION } from './version.ts';
