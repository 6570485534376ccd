/// <reference types="node" preserve="true" />
export { type CertificateChain, createCertificateChain } from './certificates.ts';
export { closed } from './closed.ts';
export { type EnvoySidecar, envoyArguments, findEnvoy } from './envoy.ts';
export { json, type Responder, type SeenRequest, startServer, type TestServer } from './http-server.ts';
export { type MutantOptions, Mutants, type PlantedBug } from './mutants.ts';
export { plant } from './plant.ts';
export { type ProcessStats, readProcessStats } from './process-stats.ts';
export { Program, type ProgramPlan } from './program.ts';
export { type Finished, run, type RunOptions } from './run.ts';
export { SeedSearch, type SeedSearchOptions } from './seed-search.ts';
export { TestProcess, type TestProcessOptions } from './test-process.ts';
export { runTranscript, runTranscriptFile, type TranscriptCommands } from './transcript.ts';
export { until, type UntilOptions } from './until.ts';
export { FIRST_SEED, IS_DEEP, sampleOf, TEST_SEED, volume } from './volume.ts';
