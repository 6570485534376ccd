// The tests outside this package import these.
export { KINDS } from '../config-entry/kinds/index.ts';
export { type Fields, SAMPLE_ENTRIES, typeOfKind } from '../config-entry/testing/samples.ts';
export { INT, STRING, STRING_LIST, STRING_MAP } from '../filter/field-type.ts';
