// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated Only Lictor's own packages need this. */
  parseBool,
  /** @deprecated Only Lictor's own packages need this. */
  readTokenFile,
} from './environment.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  apiPath,
} from './http.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  parseJson,
  /** @deprecated Only Lictor's own packages need this. */
  stringifyJson,
} from './json.ts';
