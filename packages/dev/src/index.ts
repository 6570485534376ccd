/// <reference types="node" preserve="true" />
export { parsePrograms } from './project-file.ts';
export { type DevOptions, NoProjectError, runDev } from './run.ts';
