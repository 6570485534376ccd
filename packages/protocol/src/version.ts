/** The version of Consul's HTTP API and command line that Lictor implements, as `/v1/agent/self` and `version` report it. */
export const API_VERSION = '1.21.0';
/** Lictor's own version, which every `package.json` has too. Its type is `string`, so that a new version changes no program's types. */
export const LICTOR_VERSION: string = '0.4.0';
