/// <reference types="node" preserve="true" />
// The other packages of Lictor import these. They are no public API and may change in any release.
export { parseBool, readTokenFile } from './environment.ts';
export { tokenRefusalOf } from './errors.ts';
export { apiPath } from './http.ts';
export { stringifyJson } from './json.ts';
export { HeldSession } from './locks/held-session.ts';
export { SharedConnections } from './shared-connections.ts';
export { indexCursorOf } from './watch.ts';
