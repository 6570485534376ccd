// The tests outside this package import these.
export { OPERATORS } from '../observe/access-format.ts';
export { TunnelConnection, type TunnelEvents } from '../tunnel/connection.ts';
export { encodeFrame, encodeRefusal, FRAME, FrameError, MAX_CONTROL_BYTES, MAX_DATA_BYTES, TUNNEL_PROTOCOL } from '../tunnel/frame.ts';
export { probe, send } from './callee.ts';
export { type HostCertificate, hostCertificate } from './host-certificate.ts';
export { TestCollector } from './telemetry.ts';
