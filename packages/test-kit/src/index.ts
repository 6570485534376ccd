/// <reference types="node" preserve="true" />
export { AGENT_PORTS, aclFlag, LICTOR_COMMAND, MANAGEMENT_TOKEN, portFlags } from './agent.ts';
export { type CertificateChain, createCertificateChain } from './certificates.ts';
export { type EnvoySidecar, envoyArguments, findEnvoy } from './envoy.ts';
export { json, type Responder, type SeenRequest, startServer, type TestServer } from './http-server.ts';
export { type MutantOptions, Mutants, type PlantedBug, plant } from './mutants.ts';
export { type ProcessStats, processTreeCpuMs, readProcessStats } from './process-stats.ts';
export { Program, type ProgramPlan } from './program.ts';
export { median, print, quantile, tableHead, tableRow } from './report.ts';
export { requires } from './requires.ts';
export { SeedSearch, type SeedSearchOptions } from './seed-search.ts';
export { type Finished, run, type RunOptions, TestProcess, type TestProcessOptions } from './test-process.ts';
export { runTranscript, runTranscriptFile, type TranscriptCommands } from './transcript.ts';
export { closed, until, type UntilOptions } from './until.ts';
export { FIRST_SEED, IS_DEEP, pace, sampleOf, TEST_SEED, volume } from './volume.ts';
